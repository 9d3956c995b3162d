// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/files/disk_trees.hpp"

#include "sim/guest/base/root_path.hpp"

#include <utility>
#include <vector>

namespace atomix::guest {

absl::Status store_file(
    sim::disk& to,
    const std::string& path,
    sim::file_attributes attributes,
    const std::optional<std::string>& content) {
  if (to.facts_of(path)) return absl::OkStatus();
  attributes.number = 0;
  to.set_next_attributes(std::move(attributes));
  if (!content) return to.make_directory(path);
  const auto file = to.open(path, raft::open_mode::create);
  if (!file.ok()) return file.status();
  absl::Status written = (*file)->write(0, *content);
  if (written.ok()) written = (*file)->sync();
  if (!written.ok()) to.remove(path).IgnoreError();
  return written;
}

// NOLINTNEXTLINE(misc-no-recursion): the length of a path bounds it
void copy_tree(sim::disk& from, sim::disk& to, const std::string& path) {
  const sim::file_facts facts = from.facts_of(path).value();
  std::optional<std::string> content;
  if (!facts.is_directory)
    content = from.open(path, raft::open_mode::existing).value()->read(0, facts.size).value();
  store_file(to, path, *facts.attributes, content).IgnoreError();
  if (content) return;
  for (const std::string& name : from.list(path).value_or(std::vector<std::string>{}))
    copy_tree(from, to, child_of(path, name));
  to.sync_directory(path).IgnoreError();
}

std::vector<std::string> paths_on(sim::disk& disk) {
  std::vector<std::string> all;
  for (std::vector<std::string> left{"/"}; !left.empty();) {
    all.push_back(std::move(left.back()));
    left.pop_back();
    for (const std::string& name : disk.list(all.back()).value_or(std::vector<std::string>{}))
      left.push_back(child_of(all.back(), name));
  }
  return all;
}

void sync_disk(sim::disk& disk, std::uint64_t last_change) {
  for (const std::string& path : paths_on(disk)) {
    const auto file = disk.open(path, raft::open_mode::existing);
    disk.limit_next_sync({last_change});
    (file.ok() ? (*file)->sync() : disk.sync_directory(path)).IgnoreError();
  }
  disk.limit_next_sync({});
  disk.complete_syncs();
}

}  // namespace atomix::guest
