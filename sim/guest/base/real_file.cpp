// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/base/real_file.hpp"

#include <absl/strings/str_cat.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <system_error>

namespace atomix::guest {

void give_up(const std::string& failed_to, const std::string& remedy) {
  const std::string cause = std::generic_category().message(errno);
  throw tracing_error{
      absl::StrCat("cannot ", failed_to, ": ", cause, remedy.empty() ? "" : ". ", remedy)};
}

real_file::real_file(int descriptor) : descriptor_(descriptor) {
  if (descriptor >= 0) return;
  if (errno == EMFILE || errno == ENFILE || errno == ENOMEM)
    give_up("open a file for a guest", "Raise the limit with ulimit -n");
  throw call_error{errno};
}

real_file real_file::in_memory() {
  return real_file{::memfd_create("guest", MFD_CLOEXEC)};
}

real_file real_file::copy_of(int original) {
  real_file copy = in_memory();
  copy.resize(::lseek(original, 0, SEEK_END));
  for (off_t from = 0; (from = ::lseek(original, from, SEEK_DATA)) >= 0;) {
    const off_t end = ::lseek(original, from, SEEK_HOLE);
    for (off_t to = from; from < end;) {
      if (::copy_file_range(original, &from, copy.descriptor_, &to, to_size(end - from), 0) <= 0)
        give_up("copy a file of a guest");
    }
  }
  return copy;
}

real_file real_file::for_reading(const std::string& path) {
  return real_file{::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY)};
}

real_file::~real_file() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

std::string real_file::read(word offset, word size) const {
  std::string bytes(to_size(size), '\0');
  std::size_t done = 0;
  for (ssize_t count = 1; count > 0 && done < bytes.size(); done += to_size(count)) {
    count = TEMP_FAILURE_RETRY(
        ::pread(descriptor_, &bytes[done], bytes.size() - done, offset + static_cast<word>(done)));
    require(count >= 0, EIO);
  }
  bytes.resize(done);
  return bytes;
}

void real_file::write(word offset, std::string_view bytes) const {
  while (!bytes.empty()) {
    const ssize_t count =
        TEMP_FAILURE_RETRY(::pwrite(descriptor_, bytes.data(), bytes.size(), offset));
    if (count < 0) give_up("write a file for a guest");
    offset += count;
    bytes.remove_prefix(to_size(count));
  }
}

void real_file::resize(word size) const {
  if (::ftruncate(descriptor_, size) != 0) throw call_error{errno};
}

word real_file::next_data(word offset) const {
  return ::lseek(descriptor_, offset, SEEK_DATA);
}

}  // namespace atomix::guest
