// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/roles/start/first_files.hpp"

#include "sim/guest/base/root_path.hpp"
#include "sim/guest/files/disk_trees.hpp"

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <optional>
#include <set>
#include <string>
#include <system_error>

namespace atomix::guest {

namespace {

std::string content_of(const std::filesystem::directory_entry& entry) {
  constexpr std::uintmax_t bytes_max = std::uintmax_t{8} << 30U;  // a sparse file may be far larger
  if (entry.file_size() > bytes_max) {
    throw std::filesystem::filesystem_error{
        "a simulated disk takes no file of more than 8 GiB",
        entry,
        std::make_error_code(std::errc::file_too_large)};
  }
  std::string bytes(entry.file_size(), '\0');
  std::ifstream file{entry.path(), std::ios::binary};
  if (file.read(bytes.data(), std::ssize(bytes))) return bytes;
  throw std::filesystem::filesystem_error{"cannot read", entry, {errno, std::generic_category()}};
}

class file_loader {
 public:
  file_loader(const kernel_setup& setup, sim::disk& to) : setup_(setup), to_(to) {}

  /// Makes `path` and the directories above it. They show the entries of the root's directories
  /// too.
  void make_overlays(const std::string& path) {
    for (std::size_t end = 0; end != std::string::npos && path != "/";) {
      end = path.find('/', end + 1);
      const std::string directory = path.substr(0, end);
      sim::file_attributes made;
      if (!setup_.view.root.empty()) {
        const file_status found = root_.status(directory).value_or(
            file_status{.mode = 0755, .owner = setup_.view.owner_of_root});
        made = {0, found.mode & ALLPERMS, {}, {}, found.owner.user, found.owner.group, directory};
      }
      store_file(to_, directory, made, std::nullopt).IgnoreError();
    }
  }

  /// Copies what the root has at `path` to `place` on the disk. Without that, it makes a directory
  /// that belongs to the role's user.
  void copy_from_root(const std::string& path, const std::string& place) {
    const std::string& root = setup_.view.root;
    make_overlays(parent_of(place));
    if (root.empty() || resolve_in_root(root, path) != path
        || !std::filesystem::is_directory(root + path)) {
      const file_owner owner = setup_.user.owner();
      sim::file_attributes made{.user = owner.user, .group = owner.group};
      if (setup_.view.rights != nullptr) made.rights = 0755;
      return store_file(to_, place, made, std::nullopt).IgnoreError();
    }
    load_entry(std::filesystem::directory_entry{root + path}, place, path);
    load_tree(root + path, place, path);
  }

  /// `in_root` is the directory's path in the root; empty if it is elsewhere.
  void load_tree(
      const std::filesystem::path& directory,
      const std::string& place,
      const std::string& in_root) {
    // The order of the host's directories must not decide the numbers of the files.
    const std::set<std::filesystem::directory_entry> sorted(
        std::filesystem::recursive_directory_iterator{directory}, {});
    for (const std::filesystem::directory_entry& each : sorted) {
      const std::string rest = each.path().lexically_relative(directory);
      load_entry(each, child_of(place, rest), in_root.empty() ? "" : child_of(in_root, rest));
    }
  }

 private:
  // A root may have sockets and devices, which are left out.
  void load_entry(
      const std::filesystem::directory_entry& from,
      const std::string& place,
      const std::string& in_root) {
    const auto rights = static_cast<std::uint32_t>(from.symlink_status().permissions());
    file_status shown{
        .mode = (rights & ACCESSPERMS) | S_IRUSR | S_IWUSR, .owner = setup_.user.owner()};
    if (setup_.view.rights != nullptr && !in_root.empty())
      shown = root_.status(in_root).value_or(shown);
    sim::file_attributes attributes{
        0, shown.mode & ALLPERMS, {}, {}, shown.owner.user, shown.owner.group};
    std::optional<std::string> content;
    if (from.is_symlink()) {
      attributes.target = std::filesystem::read_symlink(from);
      content.emplace();
    } else if (from.is_other()) {
      return;
    } else if (!from.is_directory()) {
      content = content_of(from);
    }
    store_file(to_, place, attributes, content).IgnoreError();
  }

  const kernel_setup& setup_;
  sim::disk& to_;
  host_volume root_{setup_.view};
};

}  // namespace

void load_first_files(const role_settings& role, const kernel_setup& setup, sim::disk& disk) {
  if (setup.is_root_writable) {
    const file_owner owner = setup.view.owner_of_root;
    sim::file_attributes& top = *disk.facts_of("/").value().attributes;
    top = {top.number, 0755, {}, {}, owner.user, owner.group, "/"};
  }
  file_loader loader{setup, disk};
  for (const std::string& volume : setup.volumes)
    loader.copy_from_root(volume, volume);
  if (!role.options.data.empty()) loader.load_tree(role.options.data, data_directory, {});
  for (const auto& [path, mount] : setup.mounts)
    loader.make_overlays(parent_of(path));
  const auto is_mounted = [&setup](const auto& each) {
    return is_within(setup.working_directory, each.first);
  };
  if (setup.is_root_writable && !role.working_directory.empty()
      && std::ranges::none_of(setup.mounts, is_mounted))
    loader.make_overlays(setup.working_directory);
}

void load_temporary_and_shared_files(const kernel_setup& setup) {
  try {
    if (!setup.view.root.empty() && !setup.scratch->facts_of("/run")) {
      file_loader loader{setup, *setup.scratch};
      for (const char* path : {"/run", "/tmp", "/var/tmp"})
        loader.copy_from_root(path, path);
      for (const auto& [path, mount] : setup.mounts)
        loader.make_overlays(parent_of(path));
    }
    for (const auto& [path, mount] : setup.mounts) {
      if (mount.shared.empty() || mount.is_bound) continue;
      shared_disk& disk = setup.shared->of(mount.shared);
      if (disk.media().facts_of(disk.directory())) continue;
      file_loader{setup, disk.media()}.copy_from_root(path, disk.directory());
      sync_disk(disk.media());
    }
  } catch (const std::filesystem::filesystem_error& wrong) {
    throw tracing_error{wrong.what()};
  }
}

}  // namespace atomix::guest
