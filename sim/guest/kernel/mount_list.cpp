// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/kernel/mount_list.hpp"

#include <absl/strings/str_format.h>
#include <absl/strings/str_replace.h>
#include <linux/magic.h>

#include <cstddef>
#include <vector>

namespace atomix::guest {

namespace {

// Sorted, so each follows its parent. The mounts of the host's files count as a part of "/",
// because their paths differ between machines. So do the single files in /etc.
std::vector<std::string> mount_points(node_state& node) {
  std::vector<std::string> paths{"/"};
  for (const auto& [path, content] : node.tree.mounts()) {
    const bool is_directory = S_ISDIR(node.tree.status(path).value_or(file_status{}).mode);
    if (content != node.host && is_directory && path != "/") paths.push_back(path);
  }
  return paths;
}

std::string escaped(const std::string& path) {
  return absl::StrReplaceAll(
      path, {{" ", "\\040"}, {"\t", "\\011"}, {"\n", "\\012"}, {"\\", "\\134"}});
}

const char* access_of(const file_system_kind& kind) {
  return kind.disk == nullptr ? "ro" : "rw";
}

}  // namespace

file_system_kind file_system_at(const node_state& node, const std::string& path) {
  const volume& content = node.tree.volume_of(path);
  if (sim::disk* const disk = content.stored_on(); content.is_writable()) {
    const auto is_it = [disk](shared_disk* each) {
      return &each->media() == disk;
    };
    if (disk == node.setup.disk || std::ranges::any_of(node.shared_volumes, is_it))
      return {"disk", "ext4", EXT4_SUPER_MAGIC, disk};
    return {"tmpfs", "tmpfs", TMPFS_MAGIC, disk};
  }
  if (is_within(path, "/proc")) return {"proc", "proc", PROC_SUPER_MAGIC};
  if (is_within(path, "/sys")) return {"sysfs", "sysfs", SYSFS_MAGIC};
  if (is_within(path, "/dev")) return {"udev", "devtmpfs", TMPFS_MAGIC};
  return {"host", "ext4", EXT4_SUPER_MAGIC};
}

std::string text_of_mounts(node_state& node) {
  std::string lines;
  for (const std::string& path : mount_points(node)) {
    const file_system_kind kind = file_system_at(node, path);
    absl::StrAppendFormat(
        &lines, "%s %s %s %s 0 0\n", kind.source, escaped(path), kind.type, access_of(kind));
  }
  return lines;
}

// The volumes of a disk are like bind mounts of its directories with the same paths.
std::string text_of_mountinfo(node_state& node) {
  const std::vector<std::string> paths = mount_points(node);
  std::string lines;
  for (std::size_t i = 0; i < paths.size(); ++i) {
    std::size_t parent = 0;
    for (std::size_t earlier = 0; earlier < i; ++earlier)
      if (is_within(paths[i], paths[earlier])) parent = earlier;
    const file_system_kind kind = file_system_at(node, paths[i]);
    absl::StrAppendFormat(
        &lines,
        "%1$d %2$d 0:%3$d %4$s %5$s %6$s - %7$s %8$s %6$s\n",
        i + 1,
        parent + 1,
        node.tree.existing(paths[i]).device,
        kind.disk == nullptr ? "/" : escaped(paths[i]),
        escaped(paths[i]),
        access_of(kind),
        kind.type,
        kind.source);
  }
  return lines;
}

}  // namespace atomix::guest
