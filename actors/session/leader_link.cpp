// SPDX-License-Identifier: Apache-2.0
#include "actors/session/leader_link.hpp"

#include "actors/base/escaped_text.hpp"

#include "instrumentation/probe.hpp"
#include "raft/base/check.hpp"

#include <absl/strings/match.h>
#include <absl/strings/strip.h>

#include <algorithm>
#include <utility>

namespace atomix::actors {
namespace {

// In the first round each server gets little time: one that is down or cut off says nothing.
constexpr std::uint64_t first_round_ms_max = 300;
constexpr std::uint64_t dial_ms_max = 1000;
constexpr std::uint64_t server_hello_ms_max = 500;
constexpr std::uint64_t leaderless_ms_max = 1000;
// A link that needs this long for a message is congested, and loses packets. Leaving it during a
// TCP retransmission would restart the message.
constexpr std::uint64_t slow_transfer_ms = 200;
constexpr std::uint64_t retransmission_ms = 1500;

// A learner may have the name of the voter that it replaces: then the learner is shown.
cluster_tracker::member_map members_in(const wire::ServerHello& hello) {
  cluster_tracker::member_map all;
  for (const wire::Member& m : hello.members()) {
    if (all.contains(m.name()) && !m.learns()) continue;
    cluster_member& added = all[m.name()] = {m.name(), m.address(), member_kind_from(m.kind())};
    if (m.learns() && added.kind == member_kind::active) added.status = member_state::catching_up;
    if (m.is_away()) added.status = member_state::unavailable;
  }
  return all;
}

}  // namespace

leader_link::leader_link(
    net::transport& network,
    net::connection_handler& handler,
    session_mailbox& mailbox,
    prng& random)
    : network_(network),
      handler_(handler),
      mailbox_(mailbox),
      options_(mailbox.options()),
      search_(options_.servers, random),
      ends_if_rejected_(options_.ends_if_rejected),
      spares_(network, random) {}

void leader_link::enter(link_phase next, std::uint64_t now) {
  at_.phase = next;
  at_.phase_since_ms = now;
}

void leader_link::attach(std::uint64_t now) {
  ATOMIX_CHECK(at_.phase != link_phase::idle, "a session attaches through a connection");
  enter(link_phase::attached, now);
  at_.is_spent = true;
  spares_.close_all();
  if (line_ && at_.takes_parts) line_->begin_pacing();
  mailbox_.cluster()->update(at_.members, at_.as_leader);
}

net::request_writer& leader_link::ahead() {
  return line_ && line_->waiting_bytes() != 0 ? ahead_ : out_;
}

void leader_link::flush(std::uint64_t now) {
  const std::size_t cut = options_.frame_bytes_max;
  if (line_ && has_hello()) {
    if (!ahead_.empty()) line_->send_ahead(ahead_.take_frames(cut), now);
    if (!out_.empty()) line_->send(out_.take_frames(cut), {}, now);
  } else {
    out_.clear();
    ahead_.clear();
  }
}

void leader_link::close() {
  at_.is_spent = true;
  leave();
  spares_.close_all();
}

void leader_link::leave() {
  using stage = spare_connection::stage;
  out_.clear();
  ahead_.clear();
  line_.reset();
  attempt left = std::exchange(at_, {});
  if (left.phase == link_phase::idle) return;
  if (left.is_spent) return network_.close(left.connection);
  stage reached = stage::greeted;
  if (left.phase == link_phase::dialling) reached = stage::dialling;
  if (left.phase == link_phase::awaiting_hello) reached = stage::awaiting_hello;
  spares_.keep({left.connection, std::move(left.server), reached, left.useless_ms});
}

void leader_link::suspend_session() {
  mailbox_.cluster()->lose_leader();
  if (search_.has_session()) mailbox_.set_state(session_state::suspended, mailbox_.id());
}

void leader_link::dial(net::address server, std::uint64_t now) {
  using stage = spare_connection::stage;
  std::optional<spare_connection> spare = spares_.take(server, now);
  if (!spare) {
    const std::uint64_t useless_ms = spares_.deadline_ms(server, stage::dialling, now);
    spare = {network_.dial(server, handler_), std::move(server), stage::dialling, useless_ms};
  }
  use(*spare, now);
  if (spare->reached != stage::dialling) send_hello(spare->connection);
}

void leader_link::use(const spare_connection& spare, std::uint64_t now) {
  ATOMIX_CHECK(at_.phase == link_phase::idle, "a session uses one connection at a time");
  const bool is_open = spare.reached != spare_connection::stage::dialling;
  enter(is_open ? link_phase::awaiting_hello : link_phase::dialling, now);
  dial_due_ms_ = no_deadline;
  at_.connection = spare.connection;
  at_.server = spare.server;
  at_.useless_ms = spare.useless_ms;
  at_.names_cluster = is_open && search_.has_session();
  at_.received_ms = now;
  line_.emplace(network_, at_.connection, options_.frame_bytes_max);
}

void leader_link::move_to(net::address server, std::uint64_t now) {
  leave();
  suspend_session();
  dial(std::move(server), now);
}

void leader_link::abandon(std::string why, std::uint64_t now) {
  mailbox_.record_error(at_.server, std::move(why));
  dial_due_ms_ = now + search_.on_failure(at_.server);
  leave();
  suspend_session();
  if (now >= dial_due_ms_) dial(search_.next_server(now), now);
}

void leader_link::on_opened(net::connection_id connection, std::uint64_t now) {
  constexpr auto reached = spare_connection::stage::awaiting_hello;
  if (uses(connection) && at_.phase == link_phase::dialling) {
    enter(link_phase::awaiting_hello, now);
    at_.useless_ms = spares_.deadline_ms(at_.server, reached, now);
    at_.names_cluster = search_.has_session();
    send_hello(connection);
  } else if (const auto spare = spares_.take(connection)) {
    spares_.keep(
        {connection, spare->server, reached, spares_.deadline_ms(spare->server, reached, now)});
    send_hello(connection);
  }
}

void leader_link::on_spare_frames(
    net::connection_id connection, const std::vector<net::frame>& frames, std::uint64_t now) {
  const std::optional<spare_connection> spare = spares_.take(connection);
  if (!spare) return;
  const bool has_answer = std::ranges::any_of(frames, [](const net::frame& f) {
    return f.type == net::frame_type::server_hello || f.type == net::frame_type::refusal;
  });
  if (!has_answer || spare->reached != spare_connection::stage::awaiting_hello)
    return spares_.keep(*spare);
  leave();
  use(*spare, now);
}

void leader_link::on_spare_closed(
    net::connection_id connection, const absl::Status& why, std::uint64_t now) {
  const std::optional<spare_connection> spare = spares_.take(connection);
  if (!spare) return;
  mailbox_.record_error(spare->server, escaped(std::string(why.message()), sentence_bytes_max));
  if (!absl::IsUnauthenticated(why)) return;
  leave();
  use(*spare, now);
}

absl::StatusOr<bool> leader_link::on_part(
    const net::frame& in, std::uint64_t now, std::vector<net::frame>& out) {
  if (!line_) return false;
  const std::uint64_t before = line_->progress();
  if (absl::Status ok = line_->receive(in, now, out); !ok.ok()) return ok;
  const bool goes_on = line_->waiting_bytes() + line_->unfinished_bytes() != 0;
  at_.in_parts_since_ms = goes_on ? std::min(at_.in_parts_since_ms, now) : no_deadline;
  return line_->progress() != before;
}

void leader_link::look_up_members() {
  for (const auto& [name, member] : at_.members) {
    const auto address = net::parse_address(member.address);
    if (address.ok() && *address != at_.server) network_.look_up_ahead(*address);
  }
}

void leader_link::send_hello(net::connection_id connection) {
  wire::ClientHello hello;
  hello.set_takes_parts(true);
  hello.set_cluster(options_.cluster);
  hello.set_hears_denials(true);
  hello.set_label(options_.label);
  hello.set_calls_for_others(options_.calls_for_others);
  if (search_.has_session()) hello.set_cluster_uuid(search_.cluster());
  std::string bytes;
  net::append_message_frame(bytes, net::frame_type::client_hello, hello);
  network_.send(connection, std::move(bytes));
}

// A server sends another hello when the members change.
bool leader_link::on_hello(const wire::ServerHello& hello, std::uint64_t now) {
  const bool is_first = at_.phase == link_phase::awaiting_hello;
  if (is_first) at_.server_id = node_id{hello.id()};
  search_.learn_members(hello, at_.server_id, at_.server);
  at_.members = members_in(hello);
  // A member may have moved. A first hello says nothing new, unless it is the client's first.
  if (!is_first || !search_.has_session()) look_up_members();
  for (const wire::Member& m : hello.members())
    if (m.id() == hello.id()) at_.as_leader.name = m.name();
  if (is_attached()) mailbox_.cluster()->update(at_.members, at_.as_leader);
  if (!is_first) return false;
  enter(link_phase::awaiting_leader, now);
  at_.takes_parts = hello.takes_parts();
  search_.on_answer(at_.server);
  return on_leadership(hello.leadership(), now);
}

bool leader_link::on_leadership(const wire::Leadership& reported, std::uint64_t now) {
  using enum leader_search::news;
  const auto news = search_.learn_leader(reported);
  if (news == outdated || (news == unchanged && is_attached())) return false;
  at_.as_leader.term = reported.term();
  if (!at_.server_id.is_none() && at_.server_id == node_id{reported.leader()}) return true;
  const net::address* const leader = search_.leader_address(now);
  if (leader != nullptr && *leader == at_.server && has_hello()) {
    at_.is_spent = true;  // the next dial looks the name up again
    abandon("the leader's address " + leader->to_string() + " leads to another member", now);
  } else if (leader != nullptr) {
    move_to(*leader, now);
  } else if (is_attached()) {
    // There is no leader that we can reach. This server may know one soon.
    enter(link_phase::awaiting_leader, now);
    suspend_session();
  }
  return false;
}

leader_link::outcome leader_link::on_closed(const absl::Status& why, std::uint64_t now) {
  const bool is_rejected = absl::IsUnauthenticated(why) || absl::IsPermissionDenied(why);
  const auto whose = absl::StrContains(why.message(), net::other_certificate_refused)
                         ? leader_search::rejected::server
                         : leader_search::rejected::client;
  // Only a leader denies a session, and it knows the rules.
  const bool is_refused = absl::IsUnauthenticated(why) ? search_.on_rejection(at_.server, whose)
                                                       : is_rejected && !search_.has_session();
  const std::string text = escaped(std::string(why.message()), sentence_bytes_max);
  if (is_refused) mailbox_.record_refusal({why.code(), absl::StripSuffix(text, ".")});
  const bool is_opening = !search_.has_session() && !at_.names_cluster;
  // Retrying does not help with a server of another cluster.
  const bool is_final = absl::IsFailedPrecondition(why) || (is_rejected && ends_if_rejected_);
  const bool ends = is_refused && (options_.ends_if_refused || (is_opening && ends_if_rejected_));
  if (ends || (is_final && is_opening && search_.on_refusal(at_.server))) {
    mailbox_.record_error(at_.server, text);
    return outcome::ended;
  }
  at_.is_spent = true;
  abandon(std::string(why.message()), now);
  return is_refused ? outcome::refused : outcome::goes_on;
}

void leader_link::on_session_expired(std::uint64_t now) {
  search_.on_session_expired();
  ends_if_rejected_ = false;
  // A hello that is still in flight names the cluster of the old session.
  spares_.close_open_ones();
  at_.is_spent = at_.phase >= link_phase::awaiting_hello;
  if (has_hello()) move_to(at_.server, now);
}

void leader_link::on_tick(std::uint64_t now, std::uint64_t calls_since_ms) {
  if (now >= dial_due_ms_) {
    dial(search_.next_server(now), now);
  } else if (now >= silence_deadline_ms()) {
    sometimes(probe::server_silent);
    if (has_hello()) at_.is_spent = true;
    // A server that had only the short timeout may just be far away.
    if (at_.phase != link_phase::dialling || !search_.is_first_round())
      search_.suspect(at_.server, now);
    abandon(at_.server.to_string() + " accepts connections but does not answer", now);
  } else if (now >= leader_deadline_ms()) {
    sometimes(probe::server_without_leader);
    abandon(at_.server.to_string() + " knows no leader it can reach", now);
  } else if (now >= ping_due_ms(calls_since_ms)) {
    at_.last_ping_ms = now;
    if (at_.first_ping_ms <= at_.received_ms) at_.first_ping_ms = now;
    ahead().add().mutable_ping()->set_id(now);
  }
}

std::uint64_t leader_link::deadline_ms(std::uint64_t calls_since_ms) const {
  return std::min(
      {dial_due_ms_, silence_deadline_ms(), leader_deadline_ms(), ping_due_ms(calls_since_ms)});
}

std::uint64_t leader_link::silence_deadline_ms() const {
  if (at_.phase == link_phase::dialling)
    return at_.phase_since_ms + (search_.is_first_round() ? first_round_ms_max : dial_ms_max);
  if (at_.phase == link_phase::awaiting_hello) return at_.phase_since_ms + server_hello_ms_max;
  // Silence counts from a ping: if this process was paused, it has sent none.
  if (at_.first_ping_ms <= at_.received_ms) return no_deadline;
  const bool is_slow = at_.in_parts_since_ms != no_deadline
                       && at_.received_ms >= at_.in_parts_since_ms + slow_transfer_ms;
  return at_.first_ping_ms + options_.silence_ms - options_.ping_ms
         + (is_slow ? retransmission_ms : 0);
}

std::uint64_t leader_link::leader_deadline_ms() const {
  if (at_.phase != link_phase::awaiting_leader) return no_deadline;
  return at_.phase_since_ms + (search_.is_first_round() ? first_round_ms_max : leaderless_ms_max);
}

// Pings come sooner while a call waits, so that the client leaves a stopped leader by the time that
// the next one is elected.
std::uint64_t leader_link::ping_due_ms(std::uint64_t calls_since_ms) const {
  if (!has_hello()) return no_deadline;
  const std::uint64_t last = std::max(at_.received_ms, at_.last_ping_ms);
  const std::uint64_t usual = last + options_.ping_ms;
  if (calls_since_ms != no_deadline)
    return std::min(usual, std::max(last, calls_since_ms) + options_.ping_ms / 3);
  if (!is_attached()) return usual;
  // Pings are most of what an idle client costs, and a session with a long timeout can afford
  // fewer.
  constexpr std::uint64_t idle_ping_ms_max = 500;
  return std::max(usual, last + std::min(options_.timeout_ms / 10, idle_ping_ms_max));
}

}  // namespace atomix::actors
