// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/import/import_target.hpp"

#include "resources/handle/reply.hpp"
#include "resources/store/operations.hpp"
#include "resources/store/requests.hpp"

namespace atomix::tools::etcd_import {

using resources::parse_reply;
using resources::store::operations;

import_target::import_target(const client& c, const call_arguments& a)
    : handle(c.session(), a.name, operations::type_name), timeout_(a.timeout) {}

absl::StatusOr<kv::Usage> import_target::usage() const {
  return await(
      query<operations>(kv::GetUsage{}, consistency::atomic, parse_reply<kv::Usage>), timeout_);
}

absl::StatusOr<kv::Usage> import_target::begin(const etcd_source& from, other_source rule) {
  part_.set_revision(from.revision());
  part_.set_source(from.cluster_id());
  part_.set_replaces_source(rule == other_source::replace);
  part_.set_begins(true);
  return send_part_and_wait();
}

absl::StatusOr<kv::Leases> import_target::leases() const {
  return await(
      query<operations>(kv::ListLeases{}, consistency::atomic, parse_reply<kv::Leases>), timeout_);
}

absl::Status import_target::read_slice() {
  kv::Scan scan;
  scan.set_key(next_old_key_);
  scan.set_range_end(std::string{resources::store::lowest_key});
  scan.set_is_sequel(true);
  scan.set_sees_import(true);
  auto slice =
      await(query<operations>(scan, consistency::atomic, parse_reply<kv::Scanned>), timeout_);
  if (!slice.ok()) return slice.status();
  std::ranges::move(*slice->mutable_kvs(), std::back_inserter(old_));
  next_old_key_ = slice->next();
  return absl::OkStatus();
}

absl::StatusOr<entry_list> import_target::old_entries(const std::optional<std::string>& last) {
  while (!next_old_key_.empty() && (last ? next_old_key_ <= *last : old_.empty()))
    if (absl::Status read = read_slice(); !read.ok()) return read;
  entry_list taken;
  for (; !old_.empty() && (!last || old_.front().key() <= *last); old_.pop_front())
    taken.push_back(std::move(old_.front()));
  return taken;
}

absl::Status import_target::add(kv::Entry entry) {
  absl::Status sent = make_room(entry.ByteSizeLong());
  *part_.add_entries() = std::move(entry);
  return sent;
}

absl::Status import_target::add_lease(std::int64_t id, std::uint64_t ttl_ms) {
  absl::Status sent = make_room(0);
  kv::Grant& grant = *part_.add_leases();
  grant.set_id(id);
  grant.set_ttl_ms(ttl_ms);
  return sent;
}

absl::StatusOr<kv::Usage> import_target::finish() {
  part_.set_ends(true);
  return send_part_and_wait();
}

absl::Status import_target::make_room(std::uint64_t bytes) {
  const auto items = static_cast<std::uint64_t>(part_.entries_size() + part_.leases_size());
  const bool is_full = items >= page_keys_max || (items > 0 && part_bytes_ + bytes > page_bytes);
  absl::Status sent = is_full ? send_part() : absl::OkStatus();
  part_bytes_ += bytes;
  return sent;
}

absl::Status import_target::send_part() {
  if (under_way_) {
    if (const auto done = await(*under_way_, timeout_); !done.ok()) return done.status();
  }
  under_way_ = command<operations>(part_, parse_reply<kv::Usage>);
  part_.clear_begins();
  part_.clear_entries();
  part_.clear_leases();
  part_bytes_ = 0;
  return absl::OkStatus();
}

absl::StatusOr<kv::Usage> import_target::send_part_and_wait() {
  if (absl::Status sent = send_part(); !sent.ok() || !under_way_) return sent;
  return await(*under_way_, timeout_);
}

}  // namespace atomix::tools::etcd_import
