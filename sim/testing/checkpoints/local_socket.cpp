// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/checkpoints/local_socket.hpp"

#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <bit>
#include <cerrno>
#include <cstddef>
#include <cstring>

namespace atomix::testing {
namespace {

/// One byte, with room for one descriptor beside it.
class descriptor_message {
 public:
  descriptor_message() {
    header_.msg_iov = &part_;
    header_.msg_iovlen = 1;
    header_.msg_control = control_.data();
    header_.msg_controllen = control_.size();
  }
  descriptor_message(const descriptor_message&) = delete;
  descriptor_message& operator=(const descriptor_message&) = delete;
  ~descriptor_message() = default;

  [[nodiscard]] msghdr* header() { return &header_; }

 private:
  char byte_ = 0;
  iovec part_{&byte_, 1};
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(int))> control_{};
  msghdr header_{};
};

}  // namespace

std::pair<local_socket, local_socket> local_socket::make_pair() {
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) return {};
  return {local_socket{ends[0]}, local_socket{ends[1]}};
}

local_socket& local_socket::operator=(local_socket&& other) noexcept {
  local_socket taken{std::move(other)};
  std::swap(descriptor_, taken.descriptor_);
  return *this;
}

local_socket::~local_socket() {
  if (is_open()) ::close(descriptor_);
}

bool local_socket::send_bytes(std::string_view bytes) const {
  while (!bytes.empty()) {
    const ssize_t sent =
        TEMP_FAILURE_RETRY(::send(descriptor_, bytes.data(), bytes.size(), MSG_NOSIGNAL));
    if (sent <= 0) return false;
    bytes.remove_prefix(static_cast<std::size_t>(sent));
  }
  return true;
}

bool local_socket::receive_bytes(void* into, std::size_t size) const {
  for (std::size_t done = 0; done < size;) {
    const ssize_t count =
        TEMP_FAILURE_RETRY(::read(descriptor_, static_cast<char*>(into) + done, size - done));
    if (count <= 0) return false;
    done += static_cast<std::size_t>(count);
  }
  return true;
}

void local_socket::send(std::string_view text) const {
  const auto size = std::bit_cast<std::array<char, sizeof(std::size_t)>>(text.size());
  if (!send_bytes({size.data(), size.size()}) || !send_bytes(text)) shut_down();
}

std::optional<std::string> local_socket::receive() const {
  std::size_t size = 0;
  if (!receive_bytes(&size, sizeof size)) return std::nullopt;
  std::string text(size, '\0');
  if (!receive_bytes(text.data(), size)) return std::nullopt;
  return text;
}

void local_socket::send_socket(local_socket other) const {
  descriptor_message message;
  cmsghdr* const control = CMSG_FIRSTHDR(message.header());
  control->cmsg_level = SOL_SOCKET;
  control->cmsg_type = SCM_RIGHTS;
  control->cmsg_len = CMSG_LEN(sizeof(int));
  std::memcpy(CMSG_DATA(control), &other.descriptor_, sizeof(int));
  TEMP_FAILURE_RETRY(::sendmsg(descriptor_, message.header(), MSG_NOSIGNAL));
}

local_socket local_socket::receive_socket() const {
  descriptor_message message;
  if (TEMP_FAILURE_RETRY(::recvmsg(descriptor_, message.header(), MSG_CMSG_CLOEXEC)) <= 0)
    return {};
  local_socket received;
  if (const cmsghdr* const control = CMSG_FIRSTHDR(message.header()))
    std::memcpy(&received.descriptor_, CMSG_DATA(control), sizeof(int));
  return received;
}

bool local_socket::await_input(std::chrono::milliseconds at_most) const {
  pollfd asked{descriptor_, POLLIN, 0};
  return ::poll(&asked, 1, static_cast<int>(at_most.count())) > 0;
}

void local_socket::shut_down() const {
  ::shutdown(descriptor_, SHUT_RDWR);
}

}  // namespace atomix::testing
