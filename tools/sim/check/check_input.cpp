// SPDX-License-Identifier: Apache-2.0
#include "tools/sim/check/check_input.hpp"

#include <absl/strings/str_cat.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <system_error>

namespace atomix::tools {

check_input::check_input(const std::string& path, check_progress& progress)
    : name_(name_of(path)),
      descriptor_(path == "-" ? ::dup(STDIN_FILENO) : ::open(path.c_str(), O_RDONLY | O_CLOEXEC)),
      progress_(progress) {
  struct stat facts{};
  if (descriptor_ < 0 || ::fstat(descriptor_, &facts) != 0) error_ = errno;
  text_ = std::make_unique<checker::text_stream>(
      std::bind_front(&check_input::read, this), static_cast<std::size_t>(facts.st_size));
}

check_input::~check_input() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

std::size_t check_input::read(char* into, std::size_t size) {
  const ssize_t count = error_ != 0 ? 0 : TEMP_FAILURE_RETRY(::read(descriptor_, into, size));
  if (count < 0) error_ = errno;
  const auto bytes = static_cast<std::size_t>(std::max<ssize_t>(count, 0));
  progress_.note_read(bytes);
  return bytes;
}

absl::Status check_input::finish() {
  text_.reset();
  if (error_ == 0) return absl::OkStatus();
  if (error_ == EISDIR)
    return absl::InvalidArgumentError(name_ + " is a folder: name the files in it");
  return absl::NotFoundError(
      absl::StrCat("cannot read ", name_, ": ", std::generic_category().message(error_)));
}

}  // namespace atomix::tools
