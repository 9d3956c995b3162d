// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/jobs/command_input.hpp"

#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstddef>

namespace atomix::tools {

unnamed_file::unnamed_file(const std::string& content)
    : fd_(::memfd_create("atomix", MFD_CLOEXEC)) {
  if (fd_ < 0 || replace(content)) return;
  ::close(fd_);
  fd_ = -1;
}

bool unnamed_file::replace(const std::string& content) const {
  if (::ftruncate(fd_, 0) != 0) return false;
  std::size_t written = 0;
  while (written < content.size()) {
    const auto more = ::pwrite(
        fd_, content.data() + written, content.size() - written, static_cast<off_t>(written));
    if (more < 0 && errno == EINTR) continue;
    if (more <= 0) return false;
    written += static_cast<std::size_t>(more);
  }
  return true;
}

unnamed_file::~unnamed_file() {
  if (fd_ >= 0) ::close(fd_);
}

std::string unnamed_file::content() const {
  struct stat about{};
  if (fd_ < 0 || ::fstat(fd_, &about) != 0) return {};
  std::string bytes(static_cast<std::size_t>(about.st_size), '\0');
  std::size_t read = 0;
  while (read < bytes.size()) {
    const auto more =
        ::pread(fd_, bytes.data() + read, bytes.size() - read, static_cast<off_t>(read));
    if (more < 0 && errno == EINTR) continue;
    if (more <= 0) break;
    read += static_cast<std::size_t>(more);
  }
  bytes.resize(read);
  return bytes;
}

}  // namespace atomix::tools
