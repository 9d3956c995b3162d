// SPDX-License-Identifier: Apache-2.0
/// \file The files of the real host, read-only, and without what differs from one host to
/// the next.
#pragma once

#include "sim/guest/files/volume.hpp"

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace atomix::guest {

struct host_view {
  std::string directory;                ///< the user's own files, whose times are fixed
  std::vector<std::string> hidden;      ///< the output of the simulator
  std::vector<std::string> shown = {};  ///< further paths that /tmp, /data or the root would hide
  std::string root = {};                ///< the directory that guests see as /; empty: the host's
  /// Files and directories of the host, by the paths at which guests see them.
  std::map<std::string, std::string> binds = {};
  file_owner owner_of_root = owned_by_root;  ///< of the files that `rights` does not name
  file_owner owner_of_binds = {};
  std::shared_ptr<const rights_table> rights = {};  ///< may be null
};

class host_volume final : public volume {
 public:
  explicit host_volume(host_view view) : view_(std::move(view)) {}

  std::optional<file_status> status(const std::string& path) override;
  std::string link_target(const std::string& path) override;
  std::vector<std::string> list(const std::string& directory) override;
  std::shared_ptr<open_file> open(const std::string& path, int flags) override;

  /// Returns the path on the host for one that guests use.
  [[nodiscard]] std::string real_path_of(const std::string& path) const;
  /// Returns the path by which guests have opened the file at that path of the host.
  [[nodiscard]] std::string guest_path_of(const std::string& real) const;
  /// Returns "CHECKSUM PATH" for each file that was opened. Paths in the user's directory and its
  /// alias are relative.
  [[nodiscard]] const std::set<std::string>& opened() const { return opened_; }

 private:
  [[nodiscard]] static bool is_in_alias(const std::string& path);
  /// Returns the path on the host, if `path` is in one of the binds.
  [[nodiscard]] std::optional<std::string> bound_path_of(const std::string& path) const;
  /// Whether this is the real path of something in the user's directory. A root hides those.
  [[nodiscard]] bool is_in_directory(const std::string& path) const;
  /// Returns the target, if guests see this path in the alias as a link that the host lacks.
  [[nodiscard]] std::optional<std::string> link_in_alias(const std::string& path) const;
  [[nodiscard]] std::optional<file_status> look_up(const std::string& path) const;

  host_view view_;
  std::map<std::string, std::optional<file_status>> known_;
  std::set<std::string> opened_;
  std::map<std::string, std::string> aliases_;  // of opened files, by their real paths
};

}  // namespace atomix::guest
