// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/kernel/mounts.hpp"

#include "sim/guest/base/directory_alias.hpp"
#include "sim/guest/files/overlay_volume.hpp"
#include "sim/guest/kernel/invented_volume.hpp"
#include "sim/guest/kernel/sdk_programs.hpp"

#include <absl/strings/str_cat.h>

#include <string>
#include <utility>

namespace atomix::guest {

namespace {

// Guests with users of their own need the usual owner and rights.
void make_public_directory(const kernel_setup& setup, sim::disk& disk, const std::string& path) {
  disk.make_directory(path).IgnoreError();
  if (setup.user.user.real == guest_user && !setup.has_users_of_root) return;
  if (const std::optional<sim::file_facts> made = disk.facts_of(path))
    change_attributes(*made->attributes, {S_ISVTX | ACCESSPERMS, {}, 0, 0});
}

std::shared_ptr<volume> volume_for(
    node_state& node,
    const std::string& path,
    const mount_setup& mount,
    const std::shared_ptr<stored_disk>& tmpfs) {
  if (mount.is_tmpfs) {
    const std::string directory = absl::StrCat("/", number_of_path(path));
    make_public_directory(node.setup, node.tmpfs, directory);
    return std::make_shared<stored_volume>(tmpfs, volume_place{path, directory, mount.is_writable});
  }
  if (mount.shared.empty() && !mount.is_writable) return node.host;
  std::shared_ptr<stored_volume> changes = node.data;
  if (!mount.shared.empty()) {
    shared_disk& disk = *node.shared_volumes.emplace_back(&node.setup.shared->of(mount.shared));
    disk.use_by(node.setup.user_of_shared, node.clock.time_of_day());
    const auto follower = std::make_shared<const rename_follower>(
        [&tree = node.tree, path, top = disk.directory().size()](
            const std::string& from, const std::string& to) {
          return tree.follow_rename(path + from.substr(top), path + to.substr(top));
        });
    changes = std::make_shared<stored_volume>(
        disk.files(), volume_place{path, disk.directory(), mount.is_writable, follower});
  }
  if (!mount.is_bound) return changes;
  return std::make_shared<overlay_volume>(path, node.host, std::move(changes));
}

}  // namespace

std::shared_ptr<assertion_files> mount_volumes(node_state& node) {
  const kernel_setup& setup = node.setup;
  node.host = std::make_shared<host_volume>(setup.view);
  setup.disk->cut_writes_at_pages();
  begun_syncs* const begun = setup.draw_sync_time ? &node.syncs_of_call : nullptr;
  node.data = std::make_shared<stored_volume>(
      disk_access{*setup.disk, *setup.disk_calls, node.clock, setup.rules, data_device, begun});
  const auto scratch = std::make_shared<stored_volume>(
      disk_access{*setup.scratch, *setup.scratch, node.clock, setup.rules, scratch_device});
  node.tree.mount("/", node.host);
  if (setup.is_root_writable) {
    node.tree.mount("/", std::make_shared<overlay_volume>("/", node.host, node.data));
    node.tree.mount(top_of_alias, node.host);
  }
  node.tree.mount(alias_of_directory, node.host);
  if (!setup.view.root.empty()) node.tree.mount("/run", scratch);
  for (const char* directory : {"/tmp", "/var/tmp", "/dev/shm"}) {
    make_public_directory(setup, *setup.scratch, directory);
    node.tree.mount(directory, scratch);
  }
  for (const std::string& each : setup.volumes)
    node.tree.mount(each, node.data);
  mount_invented_files(node);
  make_public_directory(setup, *setup.scratch, directory_of_assertions);
  std::shared_ptr<assertion_files> assertions = assertion_files::mount(node, scratch);
  if (setup.view.root.empty()) node.tree.mount(setup.view.directory, node.host);
  for (const std::string& path : setup.view.shown)
    node.tree.mount(path, node.host);
  const auto tmpfs = std::make_shared<stored_disk>(
      disk_access{node.tmpfs, node.tmpfs, node.clock, setup.rules, tmpfs_device});
  for (const auto& [path, mount] : setup.mounts)
    node.tree.mount(path, volume_for(node, path, mount, tmpfs));
  mount_sdk_programs(node);
  return assertions;
}

}  // namespace atomix::guest
