// SPDX-License-Identifier: Apache-2.0
#include "server/service_notices.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstdlib>
#include <cstring>
#include <string>

namespace atomix::server {
namespace {

absl::Status not_sent(std::string_view name, std::string_view why) {
  return absl::UnavailableError(
      absl::Substitute(
          "cannot report to the service manager at NOTIFY_SOCKET='$0': $1. Unset the variable if "
          "there is none.",
          std::string(name),
          std::string(why)));
}

// systemd sets JOURNAL_STREAM to the stream that it made; a shell may have redirected it since.
bool leads_to_journal(int fd) {
  const char* stream = std::getenv("JOURNAL_STREAM");
  struct stat file{};
  return stream != nullptr && ::fstat(fd, &file) == 0
         && absl::StrCat(file.st_dev, ":", file.st_ino) == stream;
}

}  // namespace

absl::Status notify_service_manager(std::string_view state) {
  const char* given = std::getenv("NOTIFY_SOCKET");
  if (given == nullptr || *given == '\0') return absl::OkStatus();
  const std::string_view name{given};
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (name.front() != '/' && name.front() != '@') return not_sent(name, "neither a path nor @NAME");
  if (name.size() >= sizeof address.sun_path) return not_sent(name, "too long for a socket");
  std::copy(name.begin(), name.end(), address.sun_path);
  // An abstract socket name begins with a zero byte, and has no terminator.
  if (name.front() == '@') address.sun_path[0] = '\0';
  const auto length = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + name.size());

  const int fd = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (fd < 0) return not_sent(name, std::strerror(errno));
  const auto* to = reinterpret_cast<const sockaddr*>(&address);
  const auto sent = ::sendto(fd, state.data(), state.size(), MSG_NOSIGNAL, to, length);
  const int error = errno;
  ::close(fd);
  return sent < 0 ? not_sent(name, std::strerror(error)) : absl::OkStatus();
}

std::string_view journal_priority(std::string_view severity) {
  static const bool is_wanted = leads_to_journal(STDERR_FILENO);
  if (!is_wanted) return "";
  if (severity == "error") return "<3>";
  if (severity == "warning") return "<4>";
  return severity == "debug" ? "<7>" : "<6>";
}

}  // namespace atomix::server
