// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/sockets/unix_socket.hpp"

#include <absl/strings/str_format.h>

namespace atomix::guest {

namespace {

constexpr word unix_buffer_bytes = 212'992;

std::string unnamed() {
  return std::string{bytes_of(sa_family_t{AF_UNIX})};
}

const std::string& key_of(const socket_name& name) {
  return name.file_id.empty() ? name.bytes : name.file_id;
}

}  // namespace

unix_socket::~unix_socket() {
  for (const std::shared_ptr<unix_socket>& each : waiting_)
    if (const auto caller = each->peer_.lock()) caller->error_ = ECONNRESET;
  const std::shared_ptr<unix_socket> peer = peer_.lock();
  if (peer == nullptr || !has_connections()) return;
  if (!inbox_.empty()) peer->error_ = ECONNRESET;
  peer->end(true, true);
}

// --- Names and connections

std::string unix_socket::own_name() const {
  return name_.empty() ? unnamed() : name_;
}

// A name with only its family asks for a free abstract one.
void unix_socket::bind(const socket_name& name) {
  require(name_.empty(), EINVAL);
  const socket_name own =
      name.bytes == unnamed()
          ? socket_name{unnamed() + '\0' + absl::StrFormat("%05x", kind().number)}
          : name;
  std::erase_if(names_, [](const auto& each) { return each.second.expired(); });
  require(names_.try_emplace(key_of(own), weak_from_this()).second, EADDRINUSE);
  name_ = own.bytes;
}

std::shared_ptr<unix_socket> unix_socket::find(const socket_name& name) const {
  const auto found = names_.find(key_of(name));
  std::shared_ptr<unix_socket> other = found == names_.end() ? nullptr : found->second.lock();
  require(other != nullptr, ECONNREFUSED);
  require(other->kind().type == kind().type, EPROTOTYPE);
  return other;
}

void unix_socket::set_peer(unix_socket& other) {
  peer_ = other.weak_from_this();
  peer_name_ = other.own_name();
  creator_of_peer_ = other.creator_;
  ++edges_;
}

void unix_socket::pair_with(unix_socket& other) {
  set_peer(other);
  other.set_peer(*this);
}

void unix_socket::listen(std::size_t backlog) {
  require(has_connections(), EOPNOTSUPP);
  require(!name_.empty() && !peer_name_, EINVAL);
  backlog_ = backlog;
}

int unix_socket::connect(const socket_name& name) {
  const std::shared_ptr<unix_socket> other = find(name);
  if (!has_connections()) {
    set_peer(*other);
    return 0;
  }
  require(other->is_listening() && !other->is_reading_ended_, ECONNREFUSED);
  require(!peer_name_, EISCONN);
  require(!is_listening(), EINVAL);
  if (other->waiting_.size() > *other->backlog_) return EAGAIN;
  const auto accepted = other->waiting_.emplace_back(
      std::make_shared<unix_socket>(other->kind(), names_, other->creator_));
  accepted->name_ = other->name_;
  pair_with(*accepted);
  ++other->edges_;
  return 0;
}

std::shared_ptr<socket_file> unix_socket::accept(std::uint64_t /*number*/) {
  require(has_connections(), EOPNOTSUPP);
  require(is_listening() && (!is_reading_ended_ || !waiting_.empty()), EINVAL);
  if (waiting_.empty()) return nullptr;
  std::shared_ptr<unix_socket> next = std::move(waiting_.front());
  waiting_.pop_front();
  return next;
}

void unix_socket::end(bool reading, bool writing) {
  is_reading_ended_ = is_reading_ended_ || reading;
  is_writing_ended_ = is_writing_ended_ || writing;
  ++edges_;
}

void unix_socket::shut_down(bool reading, bool writing) {
  end(reading, writing);
  const std::shared_ptr<unix_socket> peer = peer_.lock();
  if (peer != nullptr && has_connections()) peer->end(writing, reading);
}

// --- Messages

word unix_socket::room() const {
  return unix_buffer_bytes - inbox_.cost();
}

std::optional<word> unix_socket::send(std::string_view bytes, const envelope& with) {
  const bool is_addressed = !has_connections() && !with.other.bytes.empty();
  require(is_addressed || peer_name_, ENOTCONN);
  require(!is_writing_ended_, EPIPE);
  require(is_stream() || std::ssize(bytes) <= unix_buffer_bytes, EMSGSIZE);
  const std::shared_ptr<unix_socket> to = is_addressed ? find(with.other) : peer_.lock();
  require(to != nullptr, ECONNREFUSED);
  if (is_stream() && bytes.empty()) return 0;
  if (to->room() <= 0) return std::nullopt;
  if (is_stream()) bytes = bytes.substr(0, to_size(to->room()));
  to->inbox_.add({std::string{bytes}, {{name_}, with.files}});
  ++to->edges_;
  return std::ssize(bytes);
}

std::optional<socket_message> unix_socket::receive(word size, bool peeks) {
  require(!has_connections() || peer_name_, is_stream() ? EINVAL : ENOTCONN);
  if (inbox_.empty()) {
    if (error_ != 0) throw call_error{take_error()};
    return is_reading_ended_ ? std::optional{socket_message{}} : std::nullopt;
  }
  if (const auto peer = room() <= 0 ? peer_.lock() : nullptr) ++peer->edges_;
  return is_stream() ? inbox_.take_bytes(size, peeks) : inbox_.take_message(peeks);
}

int unix_socket::events() const {
  if (is_listening()) return waiting_.empty() && !is_reading_ended_ ? 0 : POLLIN;
  const std::shared_ptr<unix_socket> peer = peer_.lock();
  const bool hangs_up =
      (is_reading_ended_ && is_writing_ended_) || (has_connections() && !peer_name_);
  return (inbox_.empty() ? 0 : POLLIN) | (is_reading_ended_ ? POLLIN | POLLRDHUP : 0)
         | (peer == nullptr || peer->room() > 0 ? POLLOUT : 0) | (hangs_up ? POLLHUP : 0)
         | (error_ == 0 ? 0 : POLLERR);
}

}  // namespace atomix::guest
