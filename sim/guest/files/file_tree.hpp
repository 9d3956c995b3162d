// SPDX-License-Identifier: Apache-2.0
/// \file The files of a node by their names: volumes, links and rights. All functions throw
/// `call_error`.
#pragma once

#include "sim/guest/files/volume.hpp"

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace atomix::guest {

/// But for `resolve`, the functions take what that returns.
class file_tree {
 public:
  /// `caller` returns those of the process whose call is being served.
  explicit file_tree(std::function<const credentials&()> caller) : caller_(std::move(caller)) {}

  /// The longest mounted prefix of a path decides its volume. Requires: "/" is mounted first.
  void mount(const std::string& path, std::shared_ptr<volume> content) {
    mounts_[path] = std::move(content);
  }
  [[nodiscard]] const std::map<std::string, std::shared_ptr<volume>>& mounts() const {
    return mounts_;
  }

  /// Returns `path` without dots and links. Its last part need not exist, and stays a link unless
  /// `follows`. A relative path begins at `start`.
  [[nodiscard]] std::string resolve(
      const std::string& start, const std::string& path, bool follows);
  [[nodiscard]] std::optional<file_status> status(const std::string& path);
  /// Throws ENOENT in place of returning nothing.
  [[nodiscard]] file_status existing(const std::string& path);
  /// Throws unless the guest has the `rights`, which are those of `access`.
  void check_access(const std::string& path, int rights);
  /// Sorted, without dots.
  [[nodiscard]] std::vector<std::string> list(const std::string& directory);
  [[nodiscard]] volume& volume_of(const std::string& path) const;
  /// Returns a path that follows the renames of the directory.
  [[nodiscard]] std::shared_ptr<const std::string> hold_directory(const std::string& path);
  /// Changes the held paths after a rename. Returns whether there was one to change.
  bool follow_rename(const std::string& from, const std::string& to);

  [[nodiscard]] std::shared_ptr<open_file> open(const std::string& path, int flags, mode_t rights);
  void create(const std::string& path, mode_t mode, const std::string& target = {});
  void remove(const std::string& path, bool is_directory);
  void rename(const std::string& from, const std::string& to);
  void link(const std::string& existing, const std::string& added);
  /// Throws unless the caller may make that change to a file with this path and status.
  void check_change(const std::string& path, const file_status& file, const status_change& what);
  /// Makes all that the volume has in the directory durable.
  void sync_all(volume& content, const std::string& directory);
  /// The last path that has given EROFS.
  [[nodiscard]] const std::string& refused_change() const { return refused_change_; }

 private:
  /// Returns those of R_OK, W_OK and X_OK that the caller has.
  [[nodiscard]] int rights_to(const std::string& path, const file_status& file) const;
  void require_writable(const std::string& path);
  [[nodiscard]] volume& volume_to_change(const std::string& path);
  void check_replaceable(const std::string& path, bool is_directory);

  std::function<const credentials&()> caller_;
  std::map<std::string, std::shared_ptr<volume>> mounts_;
  std::vector<std::weak_ptr<std::string>> held_;
  std::string refused_change_;
};

/// An open directory, or any name that was opened with `O_PATH`.
class open_directory final : public open_file {
 public:
  open_directory(file_tree& tree, const std::string& path, int flags)
      : open_file(flags, {}), tree_(tree), path_(tree.hold_directory(path)) {}

  [[nodiscard]] const std::string& path() const override { return *path_; }
  [[nodiscard]] file_status status() const override {
    return tree_.status(*path_).value_or(file_status{.mode = S_IFDIR, .links = 0});
  }
  std::optional<std::string> read(word /*size*/) override { throw call_error{EISDIR}; }
  std::string read_at(word /*offset*/, word /*size*/) override { throw call_error{EISDIR}; }
  word seek(word offset, int whence) override;
  void sync() override;
  void change(const status_change& what) override { tree_.volume_of(*path_).change(*path_, what); }
  /// Returns the next records of `getdents64`.
  [[nodiscard]] std::string read_entries(word size);

 private:
  file_tree& tree_;
  std::shared_ptr<const std::string> path_;
  std::vector<std::string> names_;  // as they were at position 0
  std::size_t position_ = 0;
};

}  // namespace atomix::guest
