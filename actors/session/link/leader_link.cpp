// SPDX-License-Identifier: Apache-2.0
#include "actors/session/link/leader_link.hpp"

#include "actors/base/escaped_text.hpp"
#include "actors/base/parse.hpp"

#include "instrumentation/constant.hpp"
#include "raft/base/check.hpp"

#include <absl/strings/match.h>
#include <absl/strings/strip.h>

#include <algorithm>
#include <utility>

namespace atomix::actors {
namespace {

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
      spares_(network, random),
      relay_(drawn(constant::direct_period_ms, relay_choice::usual_direct_period_ms)) {}

void leader_link::enter(link_phase next, std::uint64_t now) {
  if (next != link_phase::attached) relay_.on_detached();
  at_.phase = next;
  at_.phase_since_ms = now;
}

void leader_link::attach(std::uint64_t now) {
  ATOMIX_CHECK(at_.phase != link_phase::idle, "a session attaches through a connection");
  enter(link_phase::attached, now);
  at_.is_spent = true;
  spares_.close_all();
  const net::address* const direct = search_.address_of(at_.server_id);
  const bool is_relayed = !at_.relayed_to.empty() && direct != nullptr;
  relay_.on_attached(is_relayed ? std::optional{*direct} : std::nullopt, now);
  const auto listed = at_.members.find(at_.as_leader.name);
  const bool is_own_address =
      listed == at_.members.end() || listed->second.address == at_.server.to_string();
  entry_.on_attached(is_relayed || !is_own_address ? std::optional{at_.server} : std::nullopt);
  timeout_.on_attached(term_t{at_.as_leader.term}, now);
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
  relay_.on_detached();
  attempt left = std::exchange(at_, {});
  timeout_.use({});
  if (left.phase == link_phase::idle) return;
  if (left.is_spent || !left.relayed_to.empty()) return network_.close(left.connection);
  stage reached = stage::greeted;
  if (left.phase == link_phase::dialling) reached = stage::dialling;
  if (left.phase == link_phase::awaiting_hello) reached = stage::awaiting_hello;
  spares_.keep(
      {left.connection, std::move(left.server), reached, left.useless_ms, {}, left.greeted_ms});
}

void leader_link::suspend_session() {
  mailbox_.cluster()->lose_leader();
  if (search_.has_session()) mailbox_.set_state(session_state::suspended, mailbox_.id());
}

// Returns the spare connection on that route, or else a new one.
spare_connection leader_link::connection_on(const route& way, std::uint64_t now) {
  constexpr auto reached = spare_connection::stage::dialling;
  if (std::optional<spare_connection> spare = spares_.take(way, now)) return *std::move(spare);
  const std::uint64_t useless_ms = spares_.deadline_ms(way, reached, now);
  return {network_.dial(way.server, handler_), way.server, reached, useless_ms, way.member};
}

void leader_link::dial(net::address server, std::uint64_t now) {
  using stage = spare_connection::stage;
  spare_connection spare = connection_on(std::move(server), now);
  if (spare.reached == stage::greeted) spare.greeted_ms = now;
  use(spare, now);
  if (spare.reached != stage::dialling) send_hello(spare.connection, spare.way());
}

void leader_link::use(const spare_connection& spare, std::uint64_t now) {
  ATOMIX_CHECK(at_.phase == link_phase::idle, "a session uses one connection at a time");
  const bool is_open = spare.reached != spare_connection::stage::dialling;
  enter(is_open ? link_phase::awaiting_hello : link_phase::dialling, now);
  dial_due_ms_ = no_deadline;
  at_.connection = spare.connection;
  at_.server = spare.server;
  at_.relayed_to = spare.relayed_to;
  timeout_.use(at_.way());
  at_.greeted_ms = spare.greeted_ms;
  at_.useless_ms = spare.useless_ms;
  at_.names_cluster = is_open && search_.has_session();
  at_.received_ms = at_.answered_ms = now;
  line_.emplace(network_, at_.connection, options_.frame_bytes_max);
}

void leader_link::move_to(net::address server, std::uint64_t now) {
  leave();
  suspend_session();
  dial(std::move(server), now);
}

// A client that needs a relay may reach only one member. Trying them in turn could outlast its
// session.
void leader_link::dial_all_but(const net::address& failed, std::uint64_t now) {
  for (net::address& server : search_.all_servers())
    if (server != failed) spares_.keep(connection_on(std::move(server), now));
}

void leader_link::abandon(std::string why, std::uint64_t now) {
  mailbox_.record_error(at_.server, std::move(why));
  dial_due_ms_ = now + search_.on_failure(at_.server);
  const route failed = at_.way();
  const bool has_lost_relay = is_attached() && failed.is_relayed();
  leave();
  suspend_session();
  if (has_lost_relay) dial_all_but(failed.server, now);
  if (now >= dial_due_ms_) dial(search_.next_server(now), now);
}

void leader_link::abandon_address(std::string why, std::uint64_t now) {
  relay_.on_unreachable(at_.server, now);
  at_.is_spent = true;  // the next dial looks the name up again
  abandon(std::move(why), now);
}

void leader_link::on_opened(net::connection_id connection, std::uint64_t now) {
  constexpr auto reached = spare_connection::stage::awaiting_hello;
  if (uses(connection) && at_.phase == link_phase::dialling) {
    enter(link_phase::awaiting_hello, now);
    at_.useless_ms = spares_.deadline_ms(at_.server, reached, now);
    at_.names_cluster = search_.has_session();
    at_.greeted_ms = now;
    send_hello(connection, at_.way());
  } else if (const auto spare = spares_.take(connection)) {
    const std::uint64_t useless_ms = spares_.deadline_ms(spare->way(), reached, now);
    spares_.keep({connection, spare->server, reached, useless_ms, spare->relayed_to, now});
    send_hello(connection, spare->way());
  }
}

// An attached session moves only to its own leader. A relay that fails ends no other attempt.
bool leader_link::is_worth_a_switch(const spare_connection& spare, const net::frame& answer) {
  if (answer.type == net::frame_type::server_hello) {
    const auto hello = parse<wire::ServerHello>(answer);
    return !is_attached()
           || (hello && node_id{hello->id()} == at_.server_id
               && hello->leadership().term() == at_.as_leader.term);
  }
  const wire::Refusal refusal = parse<wire::Refusal>(answer).value_or(wire::Refusal{});
  mailbox_.record_error(spare.server, escaped(refusal.message(), sentence_bytes_max));
  const bool is_temporary = refusal.code() == static_cast<unsigned>(absl::StatusCode::kUnavailable);
  return !is_attached() && !(is_temporary && spare.way().is_relayed());
}

void leader_link::on_spare_frames(
    net::connection_id connection, const std::vector<net::frame>& frames, std::uint64_t now) {
  const std::optional<spare_connection> spare = spares_.take(connection);
  if (!spare) return;
  note_time(now);
  const auto answer = std::ranges::find_if(frames, [](const net::frame& f) {
    return f.type == net::frame_type::server_hello || f.type == net::frame_type::refusal;
  });
  if (answer == frames.end() || spare->reached != spare_connection::stage::awaiting_hello)
    return spares_.keep(*spare);
  if (!is_worth_a_switch(*spare, *answer)) return network_.close(connection);
  leave();
  use(*spare, now);
}

void leader_link::on_spare_closed(
    net::connection_id connection, const absl::Status& why, std::uint64_t now) {
  const std::optional<spare_connection> spare = spares_.take(connection);
  if (!spare) return;
  mailbox_.record_error(spare->server, escaped(std::string(why.message()), sentence_bytes_max));
  if (!absl::IsUnauthenticated(why) || is_attached()) return;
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

void leader_link::send_hello(net::connection_id connection, const route& way) {
  wire::ClientHello hello;
  hello.set_takes_parts(true);
  hello.set_cluster(insists_on_name_ ? first_cluster_name_ : options_.cluster);
  hello.set_hears_denials(true);
  hello.set_label(options_.label);
  hello.set_calls_for_others(options_.calls_for_others);
  if (search_.has_session()) hello.set_cluster_uuid(search_.cluster());
  network_.send(connection, greeting_on(way, hello));
}

void leader_link::keep_cluster_name() {
  if (!options_.cluster.empty() || !first_cluster_name_.empty()) return;
  first_cluster_name_ = at_.cluster_name;
  first_alias_ = at_.cluster_alias;
}

// Clusters with the same name may differ in their aliases, as the installations of the chart do. An
// alias may be added or dropped at any time.
bool leader_link::has_other_alias(const wire::ServerHello& hello) const {
  return hello.cluster() == first_cluster_name_ && !first_alias_.empty()
         && !hello.cluster_alias().empty() && hello.cluster_alias() != first_alias_;
}

// Only the server knows whether the name is its alias, so it gets a new hello with that name.
void leader_link::insist_on_cluster_name(std::uint64_t now) {
  insists_on_name_ = true;
  spares_.close_open_ones();  // their hellos lack the name
  at_.is_spent = true;
  move_to(at_.server, now);
}

// A server sends another hello when the members change.
bool leader_link::on_hello(const wire::ServerHello& hello, std::uint64_t now) {
  const bool is_first = at_.phase == link_phase::awaiting_hello;
  // A relay dials an address that the user has not given, and may reach a stranger too.
  if (is_first && !search_.may_use(hello, at_.relayed_to.empty() ? at_.server : net::address{})) {
    search_.suspect(at_.server, now);
    abandon_address(at_.way().to_string() + " is no member of the cluster that named it", now);
    return false;
  }
  if (has_other_alias(hello)) {
    first_cluster_name_ = std::exchange(first_alias_, {});
    insist_on_cluster_name(now);
    return false;
  }
  if (!insists_on_name_ && !first_cluster_name_.empty() && hello.cluster() != first_cluster_name_) {
    insist_on_cluster_name(now);
    return false;
  }
  at_.cluster_name = hello.cluster();
  at_.cluster_alias = hello.cluster_alias();
  at_.awaits_init = hello.awaits_init();
  if (at_.awaits_init) mailbox_.record_error(at_.server, why_leaderless());
  if (options_.read_from) keep_cluster_name();  // such a client reads without a session too
  if (is_first) at_.server_id = node_id{hello.id()};
  search_.learn_members(hello, at_.relayed_to.empty() ? at_.server_id : node_id{}, at_.server);
  at_.members = members_in(hello);
  // A member may have moved. A first hello says nothing new, unless it is the client's first.
  if (!is_first || !search_.has_session()) look_up_members();
  for (const wire::Member& m : hello.members()) {
    at_.names[node_id{m.id()}] = m.name();
    if (m.id() == hello.id()) at_.as_leader.name = m.name();
  }
  if (is_attached()) mailbox_.cluster()->update(at_.members, at_.as_leader);
  if (!is_first) return false;
  enter(link_phase::awaiting_leader, now);
  at_.takes_parts = hello.takes_parts();
  search_.on_answer(at_.server);
  entry_.on_answer(at_.server, now);
  on_pong(at_.greeted_ms, now);
  return on_leadership(hello.leadership(), now);
}

// A relayed connection has only a client's rights, so a member that calls for others needs its own.
void leader_link::note_offer(node_id leader, std::uint64_t now) {
  const net::address* const direct = search_.address_of(leader);
  const auto name = at_.names.find(leader);
  if (direct == nullptr || name == at_.names.end() || options_.calls_for_others)
    return relay_.on_offer(std::nullopt, now);
  relay_.on_offer(relay_choice::offer{*direct, {at_.server, name->second}}, now);
}

bool leader_link::on_leadership(const wire::Leadership& reported, std::uint64_t now) {
  using enum leader_search::news;
  const auto news = search_.learn_leader(reported);
  if (news == outdated || (news == unchanged && is_attached())) return false;
  at_.as_leader.term = reported.term();
  const bool leads = !at_.server_id.is_none() && at_.server_id == node_id{reported.leader()};
  if (!leads || !at_.relayed_to.empty()) note_offer(node_id{reported.leader()}, now);
  if (leads) return true;
  const net::address* const leader = search_.leader_address(now);
  if (leader != nullptr && route{*leader} == at_.way() && has_hello()) {
    abandon_address(
        "the leader's address " + leader->to_string() + " leads to another member", now);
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
    // The user has given no name, and gets no other hint why the client ends.
    if (insists_on_name_ && !is_rejected) mailbox_.record_refusal({why.code(), text});
    mailbox_.record_error(at_.server, text);
    return outcome::ended;
  }
  at_.is_spent = true;
  if (!is_rejected) relay_.on_unreachable(at_.server, now);
  abandon(std::string(why.message()), now);
  return is_refused ? outcome::refused : outcome::goes_on;
}

void leader_link::on_session_confirmed() {
  search_.on_session_confirmed();
  keep_cluster_name();
}

void leader_link::on_session_expired(std::uint64_t now) {
  search_.on_session_expired();
  session_expiry_ms_ = 0;
  ends_if_rejected_ = false;
  // A hello that is still in flight names the cluster of the old session.
  spares_.close_open_ones();
  at_.is_spent = at_.phase >= link_phase::awaiting_hello;
  if (has_hello()) move_to(at_.server, now);
}

}  // namespace atomix::actors
