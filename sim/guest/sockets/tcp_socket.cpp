// SPDX-License-Identifier: Apache-2.0
// A socket of TCP: a listener, or the descriptor of a stream.
#include "sim/guest/sockets/ip_socket.hpp"

#include <algorithm>
#include <deque>
#include <functional>
#include <optional>
#include <string_view>
#include <utility>

namespace atomix::guest {

namespace {

class tcp_socket final : public ip_socket {
 public:
  using ip_socket::ip_socket;
  ~tcp_socket() override {  // NOLINT(bugprone-exception-escape): only for lack of memory
    if (stream_ != nullptr) options().resets_at_close() ? stream_->abort() : stream_->close();
    refuse_waiting();
  }

  void set_options(const socket_options& all) override {
    ip_socket::set_options(all);
    if (stream_ != nullptr) stream_->set_options(all.of_tcp());
  }

  void listen(std::size_t backlog) override {
    require(stream_ == nullptr, EINVAL);
    set_receiver(std::bind_front(&tcp_socket::on_request, this));
    backlog_ = backlog;
  }
  std::shared_ptr<socket_file> accept(std::uint64_t number) override {
    require(is_listening(), EINVAL);
    const auto ready = std::ranges::find_if(waiting_, &tcp_stream::has_opened);
    if (ready == waiting_.end()) return nullptr;
    auto made = std::make_shared<tcp_socket>(
        socket_kind{kind().family, kind().type, kind().protocol, number}, stack());
    made->stream_ = *ready;
    made->has_told_opening_ = true;
    made->set_options(options());
    waiting_.erase(ready);
    ++past_edges_;
    return made;
  }
  int connect(const socket_name& name) override {
    require(!is_listening() && !has_told_opening_, EISCONN);
    if (stream_ == nullptr) {
      const ip_port to = destination_in(name);
      binding();
      stream_ = stack().connect(source_for(to), to, options().of_tcp());
      ++past_edges_;
      return EINPROGRESS;
    }
    if (stream_->is_opening()) return EALREADY;
    has_told_opening_ = stream_->has_opened();
    if (has_told_opening_) return 0;
    past_edges_ += stream_->edges();
    const int error = std::exchange(stream_, nullptr)->take_error();
    throw call_error{error == 0 ? ECONNABORTED : error};
  }
  void shut_down(bool reading, bool writing) override {
    if (is_listening()) return reading ? stop_listening() : void();
    require(stream_ != nullptr && !stream_->is_over(), ENOTCONN);
    if (stream_->is_opening()) return stream_->drop(ECONNRESET);
    if (reading) stream_->end_reading();
    if (writing) stream_->end_writing();
  }

  std::optional<socket_message> receive(word size, bool peeks) override {
    require(stream_ != nullptr, ENOTCONN);
    std::optional<std::string> bytes = stream_->read(size, peeks);
    return bytes ? std::optional{socket_message{*std::move(bytes)}} : std::nullopt;
  }
  std::optional<word> send(std::string_view bytes, const envelope& /*with*/) override {
    require(stream_ != nullptr, EPIPE);
    return stream_->write(bytes);
  }

  [[nodiscard]] std::string own_name() const override {
    return name_of(stream_ == nullptr ? bound() : stream_->local());
  }
  [[nodiscard]] std::optional<std::string> peer_name() const override {
    if (stream_ == nullptr || !stream_->has_opened()) return std::nullopt;
    return name_of(stream_->remote());
  }
  int take_error() override { return stream_ == nullptr ? 0 : stream_->take_error(); }
  [[nodiscard]] bool is_listening() const override { return backlog_.has_value(); }
  [[nodiscard]] word unsent_bytes() const override {
    return stream_ == nullptr ? 0 : stream_->unacknowledged();
  }
  [[nodiscard]] word bytes_to_read() const override {
    require(!is_listening(), EINVAL);
    return stream_ == nullptr ? 0 : stream_->unread();
  }
  [[nodiscard]] int events() const override {
    if (is_listening()) return count_ready() == 0 ? 0 : POLLIN;
    return stream_ == nullptr ? POLLOUT | POLLHUP : stream_->events();
  }
  [[nodiscard]] std::optional<std::uint64_t> edges() const override {
    return past_edges_ + (stream_ == nullptr ? count_ready() : stream_->edges());
  }

 private:
  [[nodiscard]] std::size_t count_ready() const {
    return to_size(std::ranges::count_if(waiting_, &tcp_stream::has_opened));
  }
  void set_receiver(packet_sink receive) {
    port_binding wanted = binding();
    wanted.receive = std::move(receive);
    stack().rebind(binding(), std::move(wanted));
  }
  // With a full queue the request gets no answer, and comes again.
  void on_request(const packet& request) {
    std::erase_if(
        waiting_, [](const auto& each) { return each->is_over() && !each->has_opened(); });
    if (count_ready() <= *backlog_) waiting_.push_back(stack().accept(request, options().of_tcp()));
  }
  void refuse_waiting() {
    past_edges_ += count_ready() + 1;
    for (const std::shared_ptr<tcp_stream>& each : std::exchange(waiting_, {}))
      each->abort();
  }
  void stop_listening() {
    set_receiver({});
    backlog_.reset();
    refuse_waiting();
  }

  std::shared_ptr<tcp_stream> stream_;
  bool has_told_opening_ = false;       // `connect` has returned 0
  std::optional<std::size_t> backlog_;  // present while it listens
  std::deque<std::shared_ptr<tcp_stream>> waiting_;
  std::uint64_t past_edges_ = 0;
};

}  // namespace

std::shared_ptr<socket_file> make_tcp_socket(const socket_kind& kind, ip_stack& stack) {
  return std::make_shared<tcp_socket>(kind, stack);
}

}  // namespace atomix::guest
