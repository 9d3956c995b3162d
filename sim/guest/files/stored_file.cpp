// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/files/stored_file.hpp"

#include <algorithm>

namespace atomix::guest {

namespace {

constexpr word image_piece = 16 * page_bytes;

std::unique_ptr<raft::file> open_on(
    disk_access& disk, raft::file_system& files, const std::string& path) {
  auto opened = files.open(path, raft::open_mode::existing);
  disk.check(opened.status());
  return *std::move(opened);
}

}  // namespace

void disk_access::check(const absl::Status& result) {
  if (result.ok()) return;
  require(!absl::IsInvalidArgument(result), EFBIG);
  has_failed = true;
  throw call_error{absl::IsResourceExhausted(result) ? ENOSPC : EIO};
}

file_status status_of(const sim::file_facts& facts, std::uint64_t device) {
  const sim::file_attributes& more = *facts.attributes;
  const mode_t usual = facts.is_folder ? S_IFDIR : more.target.empty() ? S_IFREG : S_IFLNK;
  const mode_t kind = S_ISSOCK(more.rights.value_or(0)) ? S_IFSOCK : usual;
  const auto size =
      facts.is_folder ? page_bytes : static_cast<word>(facts.size + more.target.size());
  return {
      kind | more.rights.value_or(facts.is_folder ? 0700 : 0644),
      device,
      more.number,
      size,
      facts.is_folder ? 1 : facts.links,
      more.modified_ns.value_or(fixed_file_time)};
}

void change_attributes(sim::file_attributes& attributes, const status_change& what) {
  if (what.rights) attributes.rights = *what.rights | (attributes.rights.value_or(0) & S_IFMT);
  if (what.modified) attributes.modified_ns = what.modified;
}

stored_file::stored_file(disk_access& disk, const std::string& path, const sim::file_facts& facts)
    : disk_(disk),
      direct_(open_on(disk, disk.direct, path)),
      calls_(open_on(disk, disk.calls, path)),
      attributes_(facts.attributes),
      links_(facts.links) {}

// NOLINTNEXTLINE(bugprone-exception-escape): the image is in memory, and can always be read
stored_file::~stored_file() {
  save_dirty_pages();
}

file_status stored_file::status() const {
  return status_of({false, to_size(size()), links_, attributes_}, disk_.device);
}

void stored_file::change(const status_change& what) {
  change_attributes(*attributes_, what);
}

std::string stored_file::read(word offset, word size) {
  auto bytes = calls_->read(to_size(offset), to_size(size));
  disk_.check(bytes.status());
  return may_be_dirty_ && image_ ? image_->read(offset, std::ssize(*bytes)) : *std::move(bytes);
}

// The image comes first. Otherwise a crash in the call would take its old bytes for newer ones.
void stored_file::write(word offset, std::string_view bytes) {
  if (bytes.empty()) return;
  const std::size_t start = to_size(offset);
  if (image_) image_->write(offset, bytes);
  attributes_->modified_ns = disk_.clock.time_of_day();
  const absl::Status written = calls_->write(start, bytes);
  if (!written.ok() && image_) load_image(offset, offset + std::ssize(bytes));
  disk_.check(written);
}

void stored_file::truncate(word size) {
  attributes_->modified_ns = disk_.clock.time_of_day();
  disk_.check(calls_->truncate(to_size(size)));
  if (image_) image_->resize(size);
}

// The disk syncs all that `write` has given it, but no other page of the image.
void stored_file::sync_range(word begin, word end) {
  disk_.check(write_back(*calls_, begin, end));
  disk_.check(calls_->sync());
}

int stored_file::descriptor() {
  if (!image_) {
    image_.emplace(real_file::in_memory());
    load_image(0, size());
  }
  return image_->descriptor();
}

void stored_file::load_image(word begin, word end) {
  image_->resize(size());
  for (word at = begin; at < end; at += image_piece) {
    const auto bytes = direct_->read(to_size(at), to_size(std::min(image_piece, end - at)));
    disk_.check(bytes.status());
    const bool is_hole =
        bytes->find_first_not_of('\0') == std::string::npos && image_->next_data(at) < 0;
    if (!is_hole) image_->write(at, *bytes);
  }
}

absl::Status stored_file::write_back(raft::file& to, word begin, word end) {
  if (!may_be_dirty_ || !image_) return absl::OkStatus();
  for (word at = begin; (at = image_->next_data(at)) >= 0 && at < std::min(end, size());
       at += image_piece) {
    const auto stored = direct_->read(to_size(at), to_size(std::min(image_piece, end - at)));
    const std::string mapped = image_->read(at, stored.ok() ? std::ssize(*stored) : 0);
    for (std::size_t page = 0; page < mapped.size(); page += page_bytes) {
      const std::string_view bytes = std::string_view{mapped}.substr(page, page_bytes);
      if (stored->compare(page, bytes.size(), bytes) == 0) continue;
      if (absl::Status s = to.write(to_size(at) + page, bytes); !s.ok()) return s;
    }
  }
  return absl::OkStatus();
}

}  // namespace atomix::guest
