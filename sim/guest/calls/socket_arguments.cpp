// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/calls/socket_arguments.hpp"

#include <absl/strings/str_cat.h>
#include <sys/un.h>

#include <string>

namespace atomix::guest {

namespace {

std::string id_of_socket_file(thread& t, const std::string& path, name_use use) {
  file_tree& tree = t.node.tree;
  const std::string resolved = resolve_at(t, AT_FDCWD, path, use == name_use::to_reach);
  if (use == name_use::to_bind) {
    require(!tree.status(resolved), EADDRINUSE);
    tree.create(resolved, S_IFSOCK | (ACCESSPERMS & ~t.owner->umask));
  }
  const file_status found = tree.existing(resolved);
  require(S_ISSOCK(found.mode), ECONNREFUSED);
  return absl::StrCat(found.device, ":", found.number);
}

}  // namespace

std::shared_ptr<socket_file> socket_at(const thread& t, int descriptor) {
  auto found = std::dynamic_pointer_cast<socket_file>(t.file(descriptor));
  require(found != nullptr, ENOTSOCK);
  return found;
}

socket_name name_at(thread& t, const socket_file& socket, address from, int size, name_use use) {
  constexpr std::size_t head = sizeof(sa_family_t);
  require(to_size(size) >= head && to_size(size) <= sizeof(sockaddr_storage), EINVAL);
  const std::string bytes = t.real->read(from, size);
  if (socket.kind().family != AF_UNIX) return {bytes};
  require(plain_from<sa_family_t>(bytes) == AF_UNIX && bytes.size() <= sizeof(sockaddr_un), EINVAL);
  const std::string path = bytes.substr(head, bytes.find('\0', head) - head);
  if (path.empty()) return {bytes};
  return {bytes.substr(0, head) + path + '\0', id_of_socket_file(t, path, use)};
}

void put_name(const thread& t, std::string_view name, address to, address size) {
  if (to == 0) return;
  t.real->write(to, name.substr(0, to_size(t.real->get<int>(size))));
  t.real->put(size, static_cast<socklen_t>(name.size()));
}

}  // namespace atomix::guest
