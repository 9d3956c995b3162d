// SPDX-License-Identifier: Apache-2.0
// A socket of UDP.
#include "sim/guest/sockets/datagram_controls.hpp"
#include "sim/guest/sockets/inbox.hpp"
#include "sim/guest/sockets/ip_socket.hpp"

#include <linux/errqueue.h>
#include <netinet/icmp6.h>
#include <netinet/ip_icmp.h>

#include <algorithm>
#include <functional>
#include <optional>
#include <string_view>
#include <utility>

namespace atomix::guest {

namespace {

class udp_socket final : public ip_socket {
 public:
  using ip_socket::ip_socket;

  void set_options(const socket_options& all) override {
    const bool had_queue = queues_errors(false) || queues_errors(true);
    ip_socket::set_options(all);
    if (had_queue && !queues_errors(false) && !queues_errors(true)) errors_ = {};
  }

  int connect(const socket_name& name) override {
    const bool disconnects = plain_from<sa_family_t>(name.bytes) == AF_UNSPEC;
    peer_ = disconnects ? std::nullopt : std::optional{destination_in(name)};
    port_binding wanted = binding();
    wanted.only_from = peer_;
    stack().rebind(binding(), std::move(wanted));
    return 0;
  }
  // Linux also ends the waits of a socket that is not connected.
  void shut_down(bool reading, bool writing) override {
    is_reading_ended_ = is_reading_ended_ || reading;
    is_writing_ended_ = is_writing_ended_ || writing;
    ++edges_;
    require(peer_.has_value(), ENOTCONN);
  }

  std::optional<socket_message> receive(word /*size*/, bool peeks) override {
    if (error_ != 0) throw call_error{take_error()};
    if (inbox_.empty()) return is_reading_ended_ ? std::optional{socket_message{}} : std::nullopt;
    socket_message next = inbox_.take_message(peeks);
    keep_wanted_controls(options(), next.with.controls);
    return next;
  }
  // The socket's error follows the queue: it is that of the next refusal, or none.
  std::optional<socket_message> receive_error() override {
    if (errors_.empty()) return std::nullopt;
    socket_message next = errors_.take_message(false);
    if (!errors_.empty() && is_refusal(errors_.take_message(true))) {
      error_ = ECONNREFUSED;
    } else if (is_refusal(next)) {
      error_ = 0;
    }
    edges_ += errors_.empty() ? 0U : 1U;
    keep_wanted_controls(options(), next.with.controls);
    return next;
  }
  std::optional<word> send(std::string_view bytes, const envelope& with) override {
    require(peer_ || !with.other.bytes.empty(), EDESTADDRREQ);
    const ip_port to = with.other.bytes.empty() ? *peer_ : destination_in(with.other);
    require(to.port != 0, EINVAL);
    const sending_choices how = choices_for_sending(options(), with.controls, is_v6(), to.ip);
    binding();
    packet leaving{packet_kind::datagram, chosen_source(how, to), to};
    leaving.traffic_class = how.traffic_class;
    leaving.hop_limit = how.hop_limit;
    const std::size_t segment = checked_segment_size(how, to, bytes.size());
    if (error_ != 0) throw call_error{take_error()};
    require(!is_writing_ended_, EPIPE);
    for (std::size_t at = 0; at == 0 || at < bytes.size(); at += segment) {
      leaving.bytes = bytes.substr(at, segment);
      stack().send(leaving);
    }
    return std::ssize(bytes);
  }

  [[nodiscard]] std::string own_name() const override {
    return name_of(peer_ ? source_for(*peer_) : bound());
  }
  [[nodiscard]] std::optional<std::string> peer_name() const override {
    return peer_ ? std::optional{name_of(*peer_)} : std::nullopt;
  }
  int take_error() override { return std::exchange(error_, 0); }
  [[nodiscard]] word bytes_to_read() const override { return inbox_.size_of_next(); }
  [[nodiscard]] int events() const override {
    return POLLOUT | (inbox_.empty() ? 0 : POLLIN) | (is_reading_ended_ ? POLLIN | POLLRDHUP : 0)
           | (is_reading_ended_ && is_writing_ended_ ? POLLHUP : 0)
           | (error_ == 0 && errors_.empty() ? 0 : POLLERR);
  }
  [[nodiscard]] std::optional<std::uint64_t> edges() const override { return edges_; }

 private:
  packet_sink receiver() override { return std::bind_front(&udp_socket::on_packet, this); }

  // --- Sending

  [[nodiscard]] ip_port chosen_source(const sending_choices& how, const ip_port& to) const {
    const ip_port from{how.source.value_or(source_for(to).ip), bound().port};
    require(stack().is_own(from.ip), to.ip.is_v6() ? EINVAL : ENETUNREACH);
    require(to.ip.is_v6() || !from.ip.is_loopback() || stack().is_own(to.ip), EINVAL);
    return from;
  }
  // Returns how many of the bytes go into one datagram, which is at least 1.
  std::size_t checked_segment_size(
      const sending_choices& how, const ip_port& to, std::size_t size) {
    constexpr std::size_t segments_max = 128;
    const bool to_v6 = to.ip.is_v6();
    const std::size_t mtu = to_size(mtu_towards(to.ip));
    const std::size_t room = mtu - (to_v6 ? 48 : 28);  // beside the headers
    const bool is_whole = how.segment_size == 0;
    if (size > (to_v6 ? 65'527 : 65'507) || (is_whole && how.forbids_fragments && size > room)) {
      const sock_extended_err error{
          EMSGSIZE, SO_EE_ORIGIN_LOCAL, 0, 0, 0, static_cast<std::uint32_t>(mtu), {}};
      if (queues_errors(to_v6)) queue_error({{}, {{name_of(to)}}}, error, {});
      throw call_error{EMSGSIZE};
    }
    if (is_whole) return std::max<std::size_t>(size, 1);
    require(std::min(size, how.segment_size) <= room, EMSGSIZE);
    require(size <= how.segment_size * segments_max, EINVAL);
    return how.segment_size;
  }

  // --- Receiving

  [[nodiscard]] bool has_room() const {
    return inbox_.cost() + errors_.cost() <= options().number(SOL_SOCKET, SO_RCVBUF);
  }
  [[nodiscard]] socket_message message_of(const packet& arrived) const {
    return {arrived.bytes, {{name_of(arrived.from)}, {}, controls_of(arrived, is_v6())}};
  }
  void on_packet(const packet& arrived) {
    if (arrived.kind == packet_kind::unreachable) return on_refusal(arrived);
    if (!has_room()) return;
    inbox_.add(message_of(arrived));
    ++edges_;
  }

  // --- Errors

  [[nodiscard]] bool queues_errors(bool of_v6) const {
    return (of_v6 ? options().number(IPPROTO_IPV6, IPV6_RECVERR)
                  : options().number(IPPROTO_IP, IP_RECVERR))
           != 0;
  }
  [[nodiscard]] static bool is_refusal(const socket_message& error) {
    return plain_from<sock_extended_err>(error.with.controls.back().bytes).ee_errno == ECONNREFUSED;
  }
  void on_refusal(const packet& arrived) {
    const bool of_v6 = arrived.from.ip.is_v6();
    if (!peer_ && !queues_errors(of_v6)) return;
    error_ = ECONNREFUSED;
    ++edges_;
    if (!queues_errors(of_v6)) return;
    constexpr sock_extended_err of_icmp{
        ECONNREFUSED, SO_EE_ORIGIN_ICMP, ICMP_DEST_UNREACH, ICMP_PORT_UNREACH, 0, 0, {}};
    constexpr sock_extended_err of_icmp6{
        ECONNREFUSED, SO_EE_ORIGIN_ICMP6, ICMP6_DST_UNREACH, ICMP6_DST_UNREACH_NOPORT, 0, 0, {}};
    queue_error(message_of(arrived), of_v6 ? of_icmp6 : of_icmp, name_of({arrived.from.ip}));
  }
  // `reporter` is the address of the host that has sent the error; empty for a local one.
  void queue_error(socket_message message, const sock_extended_err& error, std::string reporter) {
    if (!has_room()) return;
    reporter.resize(message.with.other.bytes.size());
    message.with.controls.push_back(
        {is_v6() ? IPPROTO_IPV6 : IPPROTO_IP,
         is_v6() ? IPV6_RECVERR : IP_RECVERR,
         std::string{bytes_of(error)} + reporter});
    errors_.add(std::move(message));
    ++edges_;
  }

  std::optional<ip_port> peer_;
  inbox inbox_;
  inbox errors_;  // the last control message of each is its error
  int error_ = 0;
  bool is_reading_ended_ = false;
  bool is_writing_ended_ = false;
  std::uint64_t edges_ = 0;
};

}  // namespace

std::shared_ptr<socket_file> make_udp_socket(const socket_kind& kind, ip_stack& stack) {
  return std::make_shared<udp_socket>(kind, stack);
}

}  // namespace atomix::guest
