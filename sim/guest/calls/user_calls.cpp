// SPDX-License-Identifier: Apache-2.0
// The system calls that show and change the user and the groups of a process. A change holds for
// all its threads, as the C library makes it.
#include "sim/guest/calls/call_table.hpp"

#include <linux/capability.h>

#include <array>
#include <climits>
#include <cstdint>
#include <vector>

namespace atomix::guest {

namespace {

constexpr uid_t unchanged_id = ~0U;

using ids_of = process_ids credentials::*;

bool may_change_ids(const thread& t) {
  return t.owner->who.is_root() || t.owner->who.keeps_capabilities;
}

template <ids_of kind, uid_t process_ids::* which>
word sys_getuid(thread& t) {
  return t.owner->who.*kind.*which;
}

template <ids_of kind>
word sys_getresuid(thread& t, address real, address effective, address saved) {
  const process_ids& ids = t.owner->who.*kind;
  t.real->put(real, ids.real);
  t.real->put(effective, ids.effective);
  t.real->put(saved, ids.saved);
  return 0;
}

template <ids_of kind>
word sys_setresuid(thread& t, uid_t real, uid_t effective, uid_t saved) {
  process_ids& ids = t.owner->who.*kind;
  for (const uid_t id : {real, effective, saved})
    require(id == unchanged_id || ids.contains(id) || may_change_ids(t), EPERM);
  if (real != unchanged_id) ids.real = real;
  if (effective != unchanged_id) ids.effective = effective;
  if (saved != unchanged_id) ids.saved = saved;
  return 0;
}

template <ids_of kind>
word sys_setreuid(thread& t, uid_t real, uid_t effective) {
  const process_ids& ids = t.owner->who.*kind;
  const bool saves = real != unchanged_id || (effective != unchanged_id && effective != ids.real);
  const uid_t next = effective == unchanged_id ? ids.effective : effective;
  return sys_setresuid<kind>(t, real, effective, saves ? next : unchanged_id);
}

template <ids_of kind>
word sys_setuid(thread& t, uid_t id) {
  require(id != unchanged_id, EINVAL);
  const uid_t others = t.owner->who.is_root() ? id : unchanged_id;
  return sys_setresuid<kind>(t, others, id, others);
}

word sys_getgroups(thread& t, int count, address to) {
  const std::vector<gid_t>& groups = t.owner->who.further_groups;
  require(count == 0 || count >= std::ssize(groups), EINVAL);
  for (word i = 0; count != 0 && i < std::ssize(groups); ++i)
    t.real->put(to + i * word{sizeof(gid_t)}, groups[to_size(i)]);
  return std::ssize(groups);
}

word sys_setgroups(thread& t, int count, address from) {
  require(may_change_ids(t), EPERM);
  require(count >= 0 && count <= NGROUPS_MAX, EINVAL);
  std::vector<gid_t> groups(to_size(count));
  for (word i = 0; i < count; ++i)
    groups[to_size(i)] = t.real->get<gid_t>(from + i * word{sizeof(gid_t)});
  t.owner->who.further_groups = std::move(groups);
  return 0;
}

// Root has the capabilities that Docker gives. Without `sets`, a guest only asks for the version of
// this call.
word sys_capget(thread& t, address header, address sets) {
  constexpr std::uint32_t of_docker = 0xa804'25fb;
  const bool is_known = t.real->get<std::uint32_t>(header) == _LINUX_CAPABILITY_VERSION_3;
  t.real->put(header, std::uint32_t{_LINUX_CAPABILITY_VERSION_3});
  require(is_known || sets == 0, EINVAL);
  std::array<__user_cap_data_struct, 2> told{};
  if (t.owner->who.is_root()) told[0] = {of_docker, of_docker, 0};
  if (sets != 0) t.real->put(sets, told);
  return 0;
}

}  // namespace

void add_user_calls(call_table& table) {
  constexpr ids_of user = &credentials::user;
  constexpr ids_of group = &credentials::group;
  table.add(SYS_getuid, sys_getuid<user, &process_ids::real>);
  table.add(SYS_geteuid, sys_getuid<user, &process_ids::effective>);
  table.add(SYS_getgid, sys_getuid<group, &process_ids::real>);
  table.add(SYS_getegid, sys_getuid<group, &process_ids::effective>);
  table.add(SYS_getresuid, sys_getresuid<user>);
  table.add(SYS_getresgid, sys_getresuid<group>);
  table.add(SYS_setuid, sys_setuid<user>);
  table.add(SYS_setgid, sys_setuid<group>);
  table.add(SYS_setreuid, sys_setreuid<user>);
  table.add(SYS_setregid, sys_setreuid<group>);
  table.add(SYS_setresuid, sys_setresuid<user>);
  table.add(SYS_setresgid, sys_setresuid<group>);
  table.add(SYS_getgroups, sys_getgroups);
  table.add(SYS_setgroups, sys_setgroups);
  table.add(SYS_capget, sys_capget);
  table.add_ignored({SYS_capset});
}

}  // namespace atomix::guest
