// SPDX-License-Identifier: Apache-2.0
/// \file The users and groups of processes and files. They are only simulated, also user 0.
#pragma once

#include <sys/types.h>

#include <algorithm>
#include <map>
#include <string>
#include <vector>

namespace atomix::guest {

inline constexpr uid_t guest_user = 1000;
/// What a guest finds in /etc/passwd and /etc/group, unless it has those of its root.
inline constexpr const char* default_users =
    "root:x:0:0::/root:/bin/sh\nguest:x:1000:1000::/tmp:/bin/sh\n";
inline constexpr const char* default_groups = "root:x:0:\nguest:x:1000:\n";

struct file_owner {
  uid_t user = guest_user;
  gid_t group = guest_user;
};
inline constexpr file_owner owned_by_root{0, 0};

/// What an unpacked image does not keep of a file.
struct file_rights {
  file_owner owner;
  mode_t mode = 0;  ///< without the kind of file
};
/// By path. It omits the files of root whose mode is that of the unpacked file.
using rights_table = std::map<std::string, file_rights>;

/// The three ids of users, or of groups, that a process has.
struct process_ids {
  uid_t real = guest_user;
  uid_t effective = guest_user;
  uid_t saved = guest_user;

  [[nodiscard]] bool contains(uid_t id) const {
    return id == real || id == effective || id == saved;
  }
};

struct credentials {
  process_ids user;
  process_ids group;
  std::vector<gid_t> further_groups = {};
  bool keeps_capabilities = false;  ///< root has asked for that; it ends with the next program

  [[nodiscard]] bool is_root() const { return user.effective == 0; }
  [[nodiscard]] bool is_in(gid_t id) const {
    return id == group.effective || std::ranges::contains(further_groups, id);
  }
  /// The owner of the files that the process makes.
  [[nodiscard]] file_owner owner() const { return {user.effective, group.effective}; }
};

}  // namespace atomix::guest
