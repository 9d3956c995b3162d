// SPDX-License-Identifier: Apache-2.0
#include "raft/storage/log/mapped_entries.hpp"

#include "raft/storage/damage.hpp"
#include "raft/storage/files/mapped_bytes.hpp"
#include "raft/storage/log/record.hpp"
#include "raft/storage/log/segment.hpp"

#include <absl/strings/str_cat.h>

#include <memory>
#include <vector>

namespace atomix::raft {

void mapped_entries::add(const entry_id& id, entry_location where, std::uint32_t data_crc) {
  if (records_.empty() || id.index < first_) first_ = id.index;
  records_.resize(static_cast<std::size_t>(id.index.value() - first_.value()));
  records_.push_back({id.term, where, data_crc});
}

void mapped_entries::forget_before(index_t index) {
  for (; !records_.empty() && first_ < index; first_ = first_.next())
    records_.pop_front();
}

const mapped_entries::record* mapped_entries::find(const entry_id& id) const {
  if (id.index < first_ || !reaches(id.index)) return nullptr;
  const record& found = records_[static_cast<std::size_t>(id.index.value() - first_.value())];
  return found.term == id.term ? &found : nullptr;
}

absl::Status mapped_entries::copy(absl::Span<entry* const> entries, std::size_t& intact) const {
  std::size_t bytes = 0;
  for (const entry* e : entries)
    bytes += reaches(e->id.index) ? padded(e->data.size()) : 0;
  const auto buffer = std::make_shared<std::string>();
  buffer->reserve(bytes);  // so that the views stay valid
  std::uint32_t sequence = 0;
  std::uint32_t salt = 0;
  mapping_check pages;
  for (intact = 0; intact < entries.size(); ++intact) {
    entry& e = *entries[intact];
    const record* const written = find(e.id);
    if (written == nullptr) continue;
    if (!pages.is_readable(e.data.view()))
      return unreadable_entry(directory_, written->where, e.id.index);
    if (std::exchange(sequence, written->where.sequence) != written->where.sequence)
      salt = segment_salt(uuid_, sequence);
    const std::size_t begin = buffer->size();
    buffer->append(e.data.view()).resize(begin + padded(e.data.size()));
    const std::string_view copied = std::string_view{*buffer}.substr(begin);
    record_header header;
    header.data_bytes = static_cast<std::uint32_t>(e.data.size());
    header.data_crc = written->data_crc;
    if (!data_intact(header, copied, salt, written->where.offset))
      return unreadable_entry(directory_, written->where, e.id.index);
    e.data = shared_bytes{buffer, copied.substr(0, e.data.size())};
  }
  return absl::OkStatus();
}

absl::Status mapped_entries::copy(std::vector<entry>& entries, std::size_t& intact) const {
  std::vector<entry*> each;
  each.reserve(entries.size());
  for (entry& e : entries)
    each.push_back(&e);
  return copy(each, intact);
}

}  // namespace atomix::raft
