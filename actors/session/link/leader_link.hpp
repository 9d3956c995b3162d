// SPDX-License-Identifier: Apache-2.0
/// \file The connection of a session. It moves from server to server, as `leader_search` says,
/// until it reaches the leader. Connections that it leaves on the way are kept as spares until
/// then. If the leader cannot be reached, the connection goes through a member that can.
///
///   idle -> dialling -> awaiting_hello -> awaiting_leader <-> attached
///     ^--------- closed, silent or redirected ---------------------'
#pragma once

#include "actors/session/link/entry_probe.hpp"
#include "actors/session/link/leader_search.hpp"
#include "actors/session/link/link_timeout.hpp"
#include "actors/session/link/relay_choice.hpp"
#include "actors/session/link/spare_connections.hpp"
#include "actors/session/session_mailbox.hpp"

#include "net/batch_writer.hpp"
#include "net/paced_connection.hpp"
#include "net/transport.hpp"

#include <map>
#include <string>

namespace atomix::actors {

/// Reports errors of servers, and the state `suspended`, to the mailbox.
class leader_link {
 public:
  /// All arguments outlive the link.
  leader_link(
      net::transport& network,
      net::connection_handler& handler,
      session_mailbox& mailbox,
      prng& random);

  [[nodiscard]] bool uses(net::connection_id connection) const {
    return at_.phase != link_phase::idle && at_.connection == connection;
  }
  [[nodiscard]] bool is_attached() const { return at_.phase == link_phase::attached; }
  [[nodiscard]] const net::address& server() const { return at_.server; }
  /// Not empty: `server` relays to the member of this name.
  [[nodiscard]] const std::string& relayed_to() const { return at_.relayed_to; }
  /// The cluster's UUID; empty if it is unknown.
  [[nodiscard]] const std::string& cluster() const { return search_.cluster(); }
  /// Treats the connected server as the leader. The caller then opens or reattaches the session.
  void attach(std::uint64_t now);
  /// The requests of this turn. `flush` sends them, or drops them if no server has said hello.
  [[nodiscard]] net::request_writer& out() { return out_; }
  /// Like `out`, for a small request that overtakes large ones.
  [[nodiscard]] net::request_writer& ahead();
  void flush(std::uint64_t now);
  void close();

  // These three ignore connections that are not this link's.
  void on_opened(net::connection_id connection, std::uint64_t now);
  /// Switches to a spare connection if these frames, which came on it, hold its server's first
  /// answer.
  void on_spare_frames(
      net::connection_id connection, const std::vector<net::frame>& frames, std::uint64_t now);
  /// Switches to the spare connection if TLS has failed on it: that may be a refusal.
  void on_spare_closed(net::connection_id connection, const absl::Status& why, std::uint64_t now);
  /// Handles a `part` or `receipt` frame, and appends the frames that it completes. Returns true if
  /// a large message has made progress.
  [[nodiscard]] absl::StatusOr<bool> on_part(
      const net::frame& in, std::uint64_t now, std::vector<net::frame>& out);
  void on_received(std::uint64_t now) {
    note_time(now);
    at_.received_ms = now;
  }
  /// The server has shown that it hears this client. An event or a hello does not show that.
  void on_answer(std::uint64_t now) {
    at_.answered_ms = now;
    at_.asked_ms = no_deadline;
  }
  /// These two follow the leader that the server names. They return true if the connected server
  /// leads, and the session must attach.
  [[nodiscard]] bool on_hello(const wire::ServerHello& hello, std::uint64_t now);
  [[nodiscard]] bool on_leadership(const wire::Leadership& reported, std::uint64_t now);
  enum class outcome : std::uint8_t {
    goes_on,  ///< the link tries the next server
    /// As `goes_on`, but the cluster refuses this client: see the mailbox's `last_refusal`.
    refused,
    ended,  ///< no server is tried any more
  };
  [[nodiscard]] outcome on_closed(const absl::Status& why, std::uint64_t now);
  /// A ping that was sent at that time has its answer.
  void on_pong(std::uint64_t sent_ms, std::uint64_t now);
  /// So has a keep-alive, and the session now lasts until `expiry_ms`.
  void on_renewal(std::uint64_t sent_ms, std::uint64_t expiry_ms, std::uint64_t now);
  /// The time after which an answer of the server is overdue, by the measured round trips.
  [[nodiscard]] std::uint64_t answer_timeout_ms() const { return timeout_.timeout_ms(); }
  /// Whether the session has lately left this leader, which was only slow.
  [[nodiscard]] bool is_leader_slow(std::uint64_t now) const {
    return timeout_.doublings(now) != 0;
  }
  void on_session_confirmed();
  /// Reconnects, because frames that are still in flight belong to the old session.
  void on_session_expired(std::uint64_t now);

  /// Dials, leaves a useless server, or pings, if that is due. `calls_since_ms`: since when a call
  /// has waited for its answer, or `no_deadline`.
  void on_tick(std::uint64_t now, std::uint64_t calls_since_ms);
  [[nodiscard]] std::uint64_t deadline_ms(std::uint64_t calls_since_ms) const;

 private:
  enum class link_phase : std::uint8_t {
    idle,
    dialling,
    awaiting_hello,
    awaiting_leader,
    attached
  };
  struct attempt {
    link_phase phase = link_phase::idle;
    net::connection_id connection;
    net::address server;
    std::string relayed_to;
    node_id server_id;
    std::string cluster_name;
    std::string cluster_alias;
    cluster_tracker::member_map members;  // according to that server
    std::map<node_id, std::string> names;
    cluster_leader as_leader;
    bool names_cluster = false;  // our hello asked for the cluster of an open session
    bool takes_parts = false;
    bool awaits_init = false;
    std::uint64_t greeted_ms = 0;
    bool is_spent = false;         // it has failed or carried a session, and cannot be a spare
    std::uint64_t useless_ms = 0;  // its deadline if it becomes a spare
    std::uint64_t phase_since_ms = 0;
    std::uint64_t received_ms = 0;
    // Since when parts have flowed without a break, in either direction.
    std::uint64_t in_parts_since_ms = no_deadline;
    std::uint64_t last_ping_ms = 0;
    // The first ping since `received_ms`, if it is later than that.
    std::uint64_t first_ping_ms = 0;
    std::uint64_t answered_ms = 0;
    std::uint64_t asked_ms = no_deadline;  // the first ping since `answered_ms`

    [[nodiscard]] route way() const { return {server, relayed_to}; }
  };

  [[nodiscard]] bool has_hello() const { return at_.phase >= link_phase::awaiting_leader; }
  void enter(link_phase next, std::uint64_t now);
  void suspend_session();
  void note_time(std::uint64_t now);
  [[nodiscard]] std::string why_leaderless() const;
  void dial(net::address server, std::uint64_t now);
  void use(const spare_connection& spare, std::uint64_t now);
  void send_hello(net::connection_id connection, const route& way);
  void keep_cluster_name();
  [[nodiscard]] bool has_other_alias(const wire::ServerHello& hello) const;
  void insist_on_cluster_name(std::uint64_t now);
  [[nodiscard]] spare_connection connection_on(const route& way, std::uint64_t now);
  [[nodiscard]] bool is_worth_a_switch(const spare_connection& spare, const net::frame& answer);
  void note_offer(node_id leader, std::uint64_t now);
  void probe_entry(std::uint64_t now);
  void dial_all_but(const net::address& failed, std::uint64_t now);
  void look_up_members();
  void leave();
  void move_to(net::address server, std::uint64_t now);
  void abandon(std::string why, std::uint64_t now);
  /// Leaves an address that leads to the wrong server. A relay may lead to the right one.
  void abandon_address(std::string why, std::uint64_t now);
  [[nodiscard]] std::uint64_t relay_due_ms() const {
    return relay_.due_ms(search_.has_session(), entry_.has_entry());
  }
  [[nodiscard]] std::uint64_t entry_due_ms() const {
    return is_attached() ? no_deadline : entry_.due_ms();
  }
  [[nodiscard]] std::uint64_t silence_deadline_ms() const;
  [[nodiscard]] std::uint64_t leader_deadline_ms() const;
  [[nodiscard]] std::uint64_t ping_due_ms(std::uint64_t calls_since_ms) const;

  net::transport& network_;
  net::connection_handler& handler_;
  session_mailbox& mailbox_;
  const session_options& options_;
  leader_search search_;
  bool ends_if_rejected_;           // only until the first session expires
  std::uint64_t dial_due_ms_ = 0;   // `no_deadline` while there is a connection
  std::string first_cluster_name_;  // stays empty if the options name a cluster
  std::string first_alias_;         // of that cluster
  bool insists_on_name_ = false;    // our hellos ask for `first_cluster_name_`
  attempt at_;
  std::optional<net::paced_connection> line_;  // set unless the phase is idle
  spare_connections spares_;
  link_timeout timeout_;
  relay_choice relay_;
  entry_probe entry_;
  std::uint64_t session_expiry_ms_ = 0;
  std::uint64_t last_turn_ms_ = 0;
  std::uint64_t resumed_ms_ = 0;  // when the last pause of this process ended
  net::request_writer out_;
  net::request_writer ahead_;
};

}  // namespace atomix::actors
