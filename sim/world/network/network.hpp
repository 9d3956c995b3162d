// SPDX-License-Identifier: Apache-2.0
/// \file The simulated network: connections between processes on hosts, over links that may fail.
///
/// Without faults a connection behaves like TCP. Frames, never bytes within one, are what gets
/// lost, repeated or overtaken. A peer whose process was killed is noticed (its kernel resets the
/// connection), but one whose host lost power is not: the connection stays half-open until the
/// other end sends into it, or the kernel does (keep-alive). What a partition swallows is gone; the
/// connection may die of it after 1-3 s. Users' channels always behave like TCP: a fault makes
/// their messages late, or breaks the connection.
#pragma once

#include "sim/world/engine/violations.hpp"
#include "sim/world/engine/world.hpp"
#include "sim/world/network/handshakes.hpp"
#include "sim/world/network/links.hpp"
#include "sim/world/network/name_service.hpp"
#include "sim/world/network/traffic_observer.hpp"
#include "sim/world/record/record.hpp"

#include "net/transport.hpp"

#include <absl/functional/function_ref.h>

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace atomix::sim {

class endpoint;

/// The values of `net::tcp_options::keep_alive`, with a second for each of three probes.
inline constexpr sim_duration keep_alive_idle = 10 * second;
inline constexpr sim_duration keep_alive_timeout = 3 * second;

/// What a certificate says. Nothing is encrypted or signed.
struct certificate {
  std::string name;  ///< empty: there is none
  /// The host for which it is valid as a server; empty: it is for clients only.
  std::string host = {};
};

struct network_counts {
  std::uint64_t frames_lost = 0;
  std::uint64_t frames_repeated = 0;
  std::uint64_t frames_reordered = 0;
  std::uint64_t frames_corrupted = 0;
  std::uint64_t writes_swallowed = 0;  ///< by partitions and hosts without power
  std::uint64_t connections = 0;
  std::uint64_t deliveries = 0;
  std::uint64_t half_open_met = 0;  ///< something was sent to an end that `open_half` had lost
  std::uint64_t dials_misled = 0;   ///< dials that the DNS led to the wrong host
  std::uint64_t lookups_failed = 0;
  std::uint64_t forgotten_met = 0;  ///< something was sent on a connection after `forget`
};

/// All connections of a world. Outlives the endpoints.
class network {
 public:
  /// The network adds a finding if a reader cannot parse unaltered bytes.
  network(world& w, findings& f) : world_(w), findings_(f), links_(w), handshakes_(w, f) {
    connections_.emplace_back();  // connection number 0 means none
  }
  network(const network&) = delete;
  network& operator=(const network&) = delete;

  [[nodiscard]] links& paths() { return links_; }
  [[nodiscard]] name_service& names() { return names_; }
  [[nodiscard]] handshakes& greetings() { return handshakes_; }
  [[nodiscard]] const network_counts& counts() const { return counts_; }
  /// Sets the one observer of the traffic. It may be null.
  void set_observer(traffic_observer* observer) { observer_ = observer; }
  /// Whether `one` has dialled a connection to `other` that is intact at both ends and satisfies
  /// `is_such`.
  [[nodiscard]] bool has_connection(
      host_id one,
      host_id other,
      absl::FunctionRef<bool(const connection_end& accepted)> is_such) const;

  /// Sets the certificate for all endpoints that are attached from now on.
  void set_default_certificate(certificate shown) { default_certificate_ = std::move(shown); }

  /// The transport of one process on `host`.
  [[nodiscard]] std::unique_ptr<endpoint> attach(host_id host, process_id process);
  /// Removes the endpoint of a process that has ended. With `kernel_alive` the other ends are told;
  /// otherwise they find out later.
  void detach(endpoint& gone, bool kernel_alive);
  /// Every connection of `host` is lost at one end (`which` picks, bit by bit), and the other end
  /// is not told. Returns how many there were.
  std::size_t open_half(host_id host, std::uint64_t which);
  /// Guests have connections of their own. `act` does to them what `open_half` does, and their
  /// network reports each packet that finds its end gone.
  void open_half_also(std::function<std::size_t(host_id, std::uint64_t)> act) {
    open_half_of_guests_ = std::move(act);
  }
  void count_half_open_met() { ++counts_.half_open_met; }
  /// A firewall forgets the connections that have an end in `hosts`: nothing passes on them any
  /// more, not even a close. Both ends give up when their keep-alive times out. Each of the four
  /// bits of `kept` spares every fourth connection. Returns how many are forgotten.
  std::size_t forget(std::uint64_t hosts, std::uint64_t kept);
  /// Tells both ends of each forgotten connection now that it is dead.
  void reset_forgotten();
  /// Ends all connections that `host` has dialled to `other`. Both ends are told.
  void reset_connections(host_id host, host_id other);
  /// From now on, the process at this end gets no frame of the connection.
  void deafen(const connection_end& end) { find(ref_of(end.id))->is_deaf = true; }

 private:
  friend class endpoint;

  struct side : connection_end {
    endpoint* owner = nullptr;  // null: closed, or its process is gone
    certificate shown;
    net::connection_handler* handler = nullptr;
    net::frame_parser parser;
    std::string outgoing;       // leaves at the end of the present moment
    std::size_t in_flight = 0;  // bytes of a channel that have left, and were not read yet
    bool is_channel = false;
    bool flush_posted = false;
    bool is_dialling = false;  // what is sent waits until the other side has accepted
    bool has_shaken_hands = false;
    std::optional<std::pair<host_id, sim_time>> queued;  // for a handshake: where, and since when
    bool is_new = false;    // accepted, and its handler has not heard of it yet
    bool breaking = false;  // a retransmission timer is running
    bool is_deaf = false;
    bool is_forgotten = false;   // the same at both ends
    sim_time next_delivery = 0;  // bytes on their way to this end do not arrive before
  };
  struct connection {
    side ends[2];  // dialled, accepted
  };
  struct end_ref {
    std::uint64_t connection = 0;
    unsigned which = 0;
    [[nodiscard]] end_ref other() const { return {connection, 1 - which}; }
    [[nodiscard]] net::connection_id id() const {
      return net::connection_id{connection * 2 + which};
    }
  };
  struct listener {
    endpoint* owner = nullptr;
    net::connection_handler* handler = nullptr;
    net::address local;
    bool is_paused = false;
    std::vector<end_ref> queue;  // dialled while it was paused
  };
  static end_ref ref_of(net::connection_id id) {
    return {id.value() / 2, static_cast<unsigned>(id.value() % 2)};
  }

  /// `links::hosts()` if there is none of that name.
  [[nodiscard]] host_id host_at(host_id from, const net::address& remote) const;

  [[nodiscard]] bool passes(const side& sender, const side& receiver) const {
    return !sender.is_forgotten && links_.passes(sender.host, receiver.host);
  }

  // The operations of endpoints.
  absl::StatusOr<net::address> listen(
      endpoint& owner, const net::address& local, net::connection_handler& handler);
  void stop_listening(const endpoint& owner, const net::address& bound);
  net::connection_id dial(
      endpoint& owner, const net::address& remote, net::connection_handler& handler);
  void send(endpoint& owner, net::connection_id id, std::string frames);
  void close(endpoint& owner, net::connection_id id);
  void pause_accepting(const endpoint& owner);
  void resume_accepting(const endpoint& owner);

  // The events that these operations schedule.
  void arrive_dial(end_ref from, const net::address& remote);
  void await_handshake(end_ref from, host_id to, const net::address& remote);
  void arrive_queue(listener& at);
  void flush(end_ref from);
  void flush_after_step(end_ref from);
  void swallow(const side& sender, side& receiver);
  void disorder(const side& sender, side& receiver);
  void transmit(end_ref from, std::string bytes);
  void send_slowly(end_ref from, std::string_view bytes);
  void send_frames_apart(end_ref from, std::string_view bytes);
  [[nodiscard]] sim_duration harm_channel(end_ref from, std::string& bytes);
  [[nodiscard]] std::size_t unsent_bytes(end_ref from);
  void post_delivery(end_ref to, sim_time at, std::string bytes, message_fate fate);
  void arrive(end_ref to, std::string bytes, std::uint64_t arrow, message_fate fate);
  // These add to the record of the run, if there is one.
  std::uint64_t draw(end_ref to, sim_time at, std::string_view bytes);
  void draw_dropped(end_ref to, std::string_view bytes, message_fate fate);
  void hand_over(end_ref to, std::string_view bytes);
  void watch_for_break(end_ref from);

  void tell_closed(end_ref end, sim_duration wait, const absl::Status& why);
  void end_other(end_ref gone, const absl::Status& why, sim_time not_before);
  [[nodiscard]] side* find(end_ref end) {
    if (end.connection >= connections_.size()) return nullptr;
    connection* const found = connections_[end.connection].get();
    return found == nullptr ? nullptr : &found->ends[end.which];
  }
  [[nodiscard]] side* find_open(end_ref end) {
    side* const found = find(end);
    return found != nullptr && found->owner != nullptr ? found : nullptr;
  }
  void forget_if_over(std::uint64_t number);
  void keep_alive(end_ref end);

  world& world_;
  findings& findings_;
  links links_;
  name_service names_;
  handshakes handshakes_;
  network_counts counts_;
  // By number; null once a connection is over.
  std::vector<std::unique_ptr<connection>> connections_;
  std::set<std::uint64_t> half_open_;  // numbers of connections
  certificate default_certificate_;
  std::function<std::size_t(host_id, std::uint64_t)> open_half_of_guests_;
  traffic_observer* observer_ = nullptr;
  std::map<std::string, listener> listeners_;
  std::uint16_t next_port_ = 40'000;
};

/// The transport that a process is given. Does nothing once detached: a process that was killed in
/// the middle of something sends nothing while its memory is being cleared away.
class endpoint final : public net::transport {
 public:
  endpoint(network& n, host_id host, process_id process)
      : network_(n), host_(host), process_(process), shown_(n.default_certificate_) {}

  absl::StatusOr<net::address> listen(
      const net::address& local, net::connection_handler& handler) override;
  void stop_listening(const net::address& bound) override;
  net::connection_id dial(const net::address& remote, net::connection_handler& handler) override;
  void send(net::connection_id connection, std::string frames) override;
  void look_up_ahead(const net::address& remote) override;
  /// Known for channels only.
  [[nodiscard]] std::size_t unsent_bytes(net::connection_id connection) const override;
  void close(net::connection_id connection) override;
  void pause_accepting() override;
  void resume_accepting() override;
  [[nodiscard]] std::string principal(net::connection_id connection) const override;
  [[nodiscard]] std::vector<std::string> member_defects(
      net::connection_id connection, const std::string& host) const override;

  /// Marks this as the operator's endpoint. DNS faults do not affect it, because checks compare its
  /// answers with the replica that was asked. Its questions have short deadlines, so it may leave a
  /// queue of handshakes.
  void use_for_operator() { is_operators_ = true; }
  /// Sets the certificate for the endpoint's later connections.
  void show(certificate own) { shown_ = std::move(own); }

  /// The names of all hosts that this endpoint has dialled.
  [[nodiscard]] const std::set<std::string>& dialled() const { return dialled_; }

  /// Detaches the endpoint, see `network::detach`. A second call does nothing.
  void detach_now(bool kernel_alive) {
    if (!detached_) network_.detach(*this, kernel_alive);
  }

 private:
  friend class network;
  network& network_;
  host_id host_;
  process_id process_;
  certificate shown_;
  bool detached_ = false;
  bool is_operators_ = false;
  std::set<std::string> dialled_;
  std::set<std::string> looked_up_;  // the names that it has resolved successfully
};

}  // namespace atomix::sim
