// SPDX-License-Identifier: Apache-2.0
#include "actors/session/session_lifecycle.hpp"

#include "actors/base/oldest_peer.hpp"
#include "actors/base/parse.hpp"
#include "actors/base/refusal.hpp"

#include "net/batch_reader.hpp"
#include "resources/session.pb.h"

#include "instrumentation/probe.hpp"
#include "raft/base/check.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace atomix::actors {
namespace {

std::string why_ended(session_state how, const absl::Status& refusal, bool by_administrator) {
  if (by_administrator) return "an administrator closed the session before the answer came";
  if (!refusal.ok())
    return "the session ended before the answer came: " + std::string(refusal.message());
  if (how == session_state::closed) return "the session was closed before the answer came";
  return "the session expired before the answer came: the cluster and this client were out of "
         "touch for the session timeout, or its events were not taken";
}

}  // namespace

session_lifecycle::session_lifecycle(
    net::transport& network,
    net::connection_handler& handler,
    session_mailbox& mailbox,
    std::uint64_t seed,
    std::function<void()> wake)
    : mailbox_(mailbox),
      wake_(std::move(wake)),
      random_(seed),
      link_(network, handler, mailbox, random_),
      // A client with `read_from` may be handed to its user without a session.
      limits_waits_(
          mailbox.options().is_used_at_once
          || (mailbox.options().read_from && !mailbox.options().own_replica)),
      reads_(network, handler, mailbox, link_, live_) {}

session_lifecycle::~session_lifecycle() {
  if (live_) live_->end_grants();
  mailbox_.set_state(session_state::closed, live_ ? live_->id() : session_id{});
  mailbox_.take_unsent().fail(session_has_ended());
  // The calls that were meant for the next session.
  mailbox_.take_unsent().fail(session_has_ended());
  session_mailbox::unsent_calls{reads_.take_all(), {}}.fail(session_has_ended());
  // Held answers fail too: without a clock it is unknown whether the lease has ended.
  const auto why = absl::AbortedError("this client was shut down before the answer came");
  if (live_) live_->abort(unknown_outcome(why));
  mailbox_.confirm_close();
}

void session_lifecycle::on_opened(net::connection_id connection, std::uint64_t now) {
  link_.on_opened(connection, now);
  if (reads_.uses(connection)) reads_.on_opened();
}

void session_lifecycle::on_frames(
    net::connection_id connection, const std::vector<net::frame>& frames, std::uint64_t now) {
  if (reads_.uses(connection) && !expire_if_overdue(now)) return reads_.on_frames(frames, now);
  if (!link_.uses(connection)) link_.on_spare_frames(connection, frames, now);
  // After a long pause, replies may belong to a session that the cluster considers expired.
  if (!link_.uses(connection) || expire_if_overdue(now)) return;
  link_.on_received(now);
  if (frames.empty()) on_progress(now);
  for (const auto& frame : frames) {
    if (!link_.uses(connection)) return;
    if (net::paced_connection::is_for_it(frame)) {
      on_part(connection, frame, now);
    } else {
      on_frame(connection, frame, now);
    }
  }
}

// An answer may be waiting behind the large message.
void session_lifecycle::on_progress(std::uint64_t now) {
  link_.on_answer(now);
  if (live_) live_->on_progress(now);
}

void session_lifecycle::on_part(
    net::connection_id connection, const net::frame& part, std::uint64_t now) {
  std::vector<net::frame> whole;
  const absl::StatusOr<bool> has_progress = link_.on_part(part, now, whole);
  if (!has_progress.ok()) return on_closed(connection, has_progress.status(), now);
  if (*has_progress) on_progress(now);
  for (const net::frame& frame : whole)
    if (link_.uses(connection)) on_frame(connection, frame, now);
}

void session_lifecycle::on_frame(
    net::connection_id connection, const net::frame& frame, std::uint64_t now) {
  if (frame.type == net::frame_type::responses) {
    on_responses(connection, frame.payload.view(), now);
  } else if (frame.type == net::frame_type::server_hello) {
    const auto hello = parse<wire::ServerHello>(frame);
    if (!hello) return;
    if (auto ok = check_server_flags(*hello); !ok.ok()) return on_closed(connection, ok, now);
    if (link_.on_hello(*hello, now)) attach(now);
  } else if (frame.type == net::frame_type::refusal) {
    if (const auto refusal = parse<wire::Refusal>(frame))
      on_closed(connection, status_from_wire(refusal->code(), refusal->message()), now);
  }
}

void session_lifecycle::on_responses(
    net::connection_id connection, std::string_view batch, std::uint64_t now) {
  // Stop at a redirect: the remaining responses would attach the session to a connection that is
  // not open yet.
  for (net::response_reader r{batch}; link_.uses(connection) && r.next();) {
    const bool is_reply = r.command() != nullptr || r.query() != nullptr;
    if (is_reply || !r.other().has_event()) link_.on_answer(now);
    if (r.command() != nullptr) {
      if (live_) live_->on_reply(*r.command(), now);
    } else if (r.query() != nullptr) {
      if (live_) live_->on_reply(*r.query(), now);
    } else if (!on_response(r.other(), now)) {
      return expire(now);  // the remaining frames do not concern the next session
    }
  }
  if (live_) live_->deliver(now, wake_);
}

bool session_lifecycle::on_response(wire::Response& r, std::uint64_t now) {
  if (r.has_pong() || r.has_redirect()) {
    if (r.has_pong()) link_.on_pong(r.pong().id(), now);
    const auto& reported = r.has_pong() ? r.pong().leadership() : r.redirect().leadership();
    if (link_.on_leadership(reported, now)) attach(now);
    return true;
  }
  if (live_) return live_->on_response(r, now);
  if (r.has_session_opened()) on_session_opened(r.session_opened(), now);
  return true;
}

void session_lifecycle::on_closed(
    net::connection_id connection, const absl::Status& why, std::uint64_t now) {
  if (reads_.uses(connection)) return reads_.on_failure(why, now);
  if (!link_.uses(connection)) link_.on_spare_closed(connection, why, now);
  if (!link_.uses(connection)) return;
  const leader_link::outcome next = link_.on_closed(why, now);
  if (next == leader_link::outcome::ended) {
    // The session's grants count as lost, not as released.
    if (live_) end_calls(session_state::expired);
    return stop(session_state::closed);
  }
  if (next == leader_link::outcome::refused && !live_)
    mailbox_.take_unsent().fail(mailbox_.last_refusal());
}

void session_lifecycle::on_tick(std::uint64_t now) {
  if (expire_if_overdue(now)) return;
  if (live_ && now >= live_->close_deadline_ms()) return stop(session_state::closed);
  if (limits_waits_ && !live_) mailbox_.refuse_overdue_calls(now);
  link_.on_tick(now, calls_since_ms());
  if (live_) return live_->resend_overdue(now);
  if (link_.is_attached() && now >= request_sent_ms_ + resend_after_ms) {
    sometimes(probe::calls_sent_again);
    request_session(now);
  }
}

void session_lifecycle::on_events_handled(std::uint64_t now) {
  if (live_) live_->acknowledge_events(1, now);
}

// Commands carry the session's id, so they stay in the mailbox until there is one.
void session_lifecycle::take_calls(std::uint64_t now) {
  const auto is_read = [this](const session_call& call) {
    return reads_.takes(call);
  };
  for (auto& call : live_ ? mailbox_.take_calls() : mailbox_.hold_calls(now, is_read)) {
    if (is_read(call)) {
      reads_.add(std::move(call), now);
    } else {
      live_->add(std::move(call), now);
    }
  }
}

void session_lifecycle::begin_close(std::uint64_t now) {
  if (!live_) return stop(session_state::closed);
  sometimes(probe::session_close_begins);
  take_calls(now);  // these calls were made before
  for (session_call& call : reads_.take_all())
    live_->add(std::move(call), now);
  live_->begin_close(now);
}

void session_lifecycle::give_up(std::uint64_t now) {
  if (live_ || mailbox_.is_closing()) expire(now);
}

std::optional<std::uint64_t> session_lifecycle::finish_turn(std::uint64_t now) {
  // After the deadline, calls that wait for room would go to the next session: instead they fail
  // with this one.
  if (!live_ || live_->expiry_ms() != 0) {
    mailbox_.offer_room(
        reads_.count() + (live_ ? live_->call_count() : 0),
        reads_.bytes() + (live_ ? live_->calls().bytes() : 0));
  }
  link_.flush(now);
  const std::uint64_t link_ms = std::min(link_.deadline_ms(calls_since_ms()), reads_.deadline_ms());
  if (live_) return std::min(link_ms, live_->deadline_ms());
  if (mailbox_.is_over()) return std::nullopt;
  return std::min(
      {link_ms,
       limits_waits_ ? mailbox_.held_deadline_ms() : no_deadline,
       link_.is_attached() ? request_sent_ms_ + resend_after_ms : no_deadline});
}

std::uint64_t session_lifecycle::calls_since_ms() const {
  return live_ ? live_->calls().waiting_since_ms() : no_deadline;
}

void session_lifecycle::attach(std::uint64_t now) {
  if (!live_) return request_session(now);
  sometimes(probe::session_reattaches);
  live_->reattach(now);
}

void session_lifecycle::request_session(std::uint64_t now) {
  ATOMIX_CHECK(!live_, "a client has one session at a time");
  const std::uint64_t timeout_ms = mailbox_.options().timeout_ms;
  // The log may hold the first request with this token, so the lease counts from that one. When
  // half of it has passed, ask for another session.
  if (token_.empty() || now >= token_sent_ms_ + timeout_ms / 2) {
    const std::array halves{random_.next(), random_.next()};
    token_.assign(reinterpret_cast<const char*>(halves.data()), sizeof halves);
    token_sent_ms_ = now;
  }
  sometimes(probe::session_requested);
  link_.attach(now);
  request_sent_ms_ = now;
  log::Entry entry;
  entry.mutable_open_session()->set_token(token_);
  entry.mutable_open_session()->set_timeout_ms(timeout_ms);
  auto* request = link_.out().add().mutable_open_session();
  request->set_token(token_);
  request->set_entry(entry.SerializeAsString());
}

void session_lifecycle::on_session_opened(const wire::SessionOpened& opened, std::uint64_t now) {
  if (opened.token() != token_ || opened.session() == 0) return;
  token_.clear();
  const session_lease lease{token_sent_ms_, opened.timeout_ms()};
  if (now >= lease.expiry_ms()) return request_session(now);
  sometimes(probe::session_confirmed);
  const index_t own_after{std::exchange(is_reopening_, false) ? opened.session() : 1};
  live_ = std::make_unique<live_session>(
      session_id{opened.session()}, lease, link_, mailbox_, own_after);
  link_.on_session_confirmed();
  live_->reattach(now);
  mailbox_.set_state(session_state::connected, live_->id());
  take_calls(now);
}

bool session_lifecycle::expire_if_overdue(std::uint64_t now) {
  if (!live_ || now < live_->expiry_ms()) return false;
  sometimes(probe::session_gives_itself_up);
  // A lock that a held answer grants may belong to another client by now.
  live_->discard_held(
      absl::AbortedError("the answer came, but waited for events until the session expired"));
  expire(now);
  return true;
}

void session_lifecycle::expire(std::uint64_t now) {
  if (mailbox_.will_close()) return stop(session_state::closed);
  if (!mailbox_.options().reopen) return stop(session_state::expired);
  end_calls(session_state::expired);
  if (mailbox_.will_close()) return stop(session_state::closed);  // a listener has closed it
  sometimes(probe::session_reopened);
  is_reopening_ = limits_waits_ = true;
  mailbox_.set_state(session_state::connecting, session_id{});
  link_.on_session_expired(now);
  take_calls(now);
}

// Ends all calls made so far, the unsent ones too: a later call must not take effect where an
// earlier one failed. Calls that listeners make on the new state are for the next session.
void session_lifecycle::end_calls(session_state how) {
  const session_mailbox::unsent_calls reads{reads_.take_all(), {}};
  const auto last = std::move(live_);
  if (last) last->end_grants();
  // Complete them before the state changes: a handle that got an answer after the end would wait
  // for events for ever.
  if (last) last->complete_held();
  const auto unsent = mailbox_.take_unsent();
  const absl::Status refusal = mailbox_.last_refusal();
  mailbox_.set_state(how, last ? last->id() : session_id{});
  const bool by_administrator = last && mailbox_.last_closed().id == last->id();
  const absl::Status why = absl::AbortedError(why_ended(how, refusal, by_administrator));
  if (last) last->fail_unanswered(why);
  reads.fail(why);
  unsent.fail(why);
}

void session_lifecycle::stop(session_state how) {
  end_calls(how);
  mailbox_.take_unsent().fail(session_has_ended());  // other threads may have called meanwhile
  link_.close();
  reads_.close();
  mailbox_.confirm_close();
}

}  // namespace atomix::actors
