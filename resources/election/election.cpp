// SPDX-License-Identifier: Apache-2.0
#include "resources/election/election.hpp"

#include "resources/election/machine.hpp"
#include "resources/handle/callbacks/callback_guard.hpp"
#include "resources/handle/fencing/session_releases.hpp"
#include "resources/handle/listen_operations.hpp"
#include "resources/handle/loss_notifier.hpp"
#include "resources/handle/reply.hpp"
#include "resources/handle/retry_when_full.hpp"
#include "resources/handle/serving/background_work.hpp"
#include "resources/handle/waiting/awaited_grant.hpp"
#include "resources/handle/waiting/resource_observer.hpp"

#include <chrono>
#include <cstdint>
#include <thread>
#include <utility>
#include <vector>

namespace atomix {
namespace {

namespace election_proto = resources::election::proto;
using election_machine = resources::election::machine;
using resources::decode_as;
using resources::encode_op;
using resources::parse_reply;
using resources::reading;

std::optional<election_leader> leader_of(const election_proto::Leader& reply) {
  if (reply.epoch() == 0) return std::nullopt;
  return election_leader{session_id{reply.session()}, index_t{reply.epoch()}, reply.candidate()};
}

/// An `elected` callback that is running. A close reports the loss to it before releasing it.
class running_leader final : public background_work {
 public:
  running_leader(std::shared_ptr<resources::holding> grant, std::shared_ptr<callback_queue> notices)
      : grant_(std::move(grant)), notices_(std::move(notices)) {}

  // The first listener queues the others, so the end of all takes two turns of the queue.
  [[nodiscard]] future<void> finish() override {
    const promise<void> told;
    if (std::this_thread::get_id() != thread_) grant_->lose();
    run_on(notices_, [told, notices = notices_] {
      run_on(notices, [told] { told.set(absl::OkStatus()); });
    });
    return told.get_future();
  }
  void abandon() override {}

 private:
  const std::shared_ptr<resources::holding> grant_;
  const std::shared_ptr<callback_queue> notices_;
  const std::thread::id thread_ = std::this_thread::get_id();
};

void end_after_resigning(
    const future<bool>& resigned, const std::shared_ptr<resources::awaited_grant>& won) {
  resources::when_ready(resigned, [won](const auto&) { won->end_withdrawal(); });
}

}  // namespace

/// The candidacy of a handle and its copies. It is pinned while it lasts.
struct election::candidacy final : resources::resource_observer {
  /// What `run` was called with.
  struct entry {
    std::string operation;
    std::function<void(index_t)> elected;
    std::shared_ptr<resources::awaited_grant> won;  // null: `run` was called
  };

  candidacy(invoker& by, const std::string& resource)
      : lost(std::make_shared<resources::loss_notifier<index_t>>(by.notices(), resource)),
        releases(resources::session_releases::of(by, resource)) {}

  void on_entered(const election_proto::Entered& reply, entry with) {
    if (entry_.won != with.won) fail_wait();
    id_ = index_t{reply.candidacy()};
    entry_ = std::move(with);
    enters_again_ = false;
    lost->hold({});
    pin();
  }
  void on_elected(index_t epoch) {
    epoch_ = epoch;
    lost->hold(epoch, deadline());
    if (const auto won = entry_.won) return won->end(grant(epoch));
    const auto by = session();
    const auto queue = by == nullptr ? nullptr : by->callbacks();
    // The leadership may be lost before the callback begins.
    run_on(queue, [this, alive = shared_from_this(), queue, epoch, elected = entry_.elected] {
      const auto held = lost->state_of(epoch);
      if (!elected || !held->is_in_force()) return;
      const auto running = announce(held);
      resources::run_callback(
          {"An elected callback", name(), queue.get()}, [&] { elected(epoch); });
    });
  }
  void on_resigned(const absl::Status& how) {
    // Errors of an outage come on the session's thread; other refusals may come on the caller's.
    const bool is_over = resources::is_outage(how) || certainty_of(how) == certainty::unknown;
    if (how.ok() || (is_over && enters_again_)) give_up();
  }
  /// Any thread may call it.
  [[nodiscard]] fenced_grant grant(index_t epoch) {
    const auto release = [this, alive = shared_from_this()] {
      return resign_once();
    };
    // A waiting candidate holds the epoch none, which must not count as a leadership.
    auto state = lost->state_of(epoch.is_none() ? index_t{~std::uint64_t{0}} : epoch);
    return fenced_grant{std::make_shared<const resources::grant_parts>(
        resources::grant_parts{epoch, std::move(state), session(), name(), release, releases})};
  }
  [[nodiscard]] election_proto::Resign resignation() const {
    election_proto::Resign op;
    op.set_handle(number());
    return op;
  }

  /// Resigns. If too many calls are under way, it waits for room. Any thread may call it.
  future<bool> resign_once() {
    const auto by = session();
    const promise<bool> resigned{by == nullptr ? nullptr : by->callbacks()};
    const auto done = [this, resigned](const absl::StatusOr<outcome>& reply) {
      on_resigned(reply.status());
      resigned.set(resources::yes_or_no<election_proto::Answer>(reply));
    };
    send_with_retry(encode_op<election_machine::commands>(resignation()), done, {});
    return resigned.get_future();
  }

  /// Reports an epoch that ended with the session or the resource. Thread-safe.
  const std::shared_ptr<resources::loss_notifier<index_t>> lost;
  const std::shared_ptr<resources::session_releases> releases;

 private:
  /// Tells a close of the session about the running callback, while the result lives.
  [[nodiscard]] std::shared_ptr<running_leader> announce(
      const std::shared_ptr<resources::holding>& held) const {
    const auto by = session();
    if (by == nullptr) return nullptr;
    auto running = std::make_shared<running_leader>(held, by->notices());
    by->finish_before_close(running);
    return running;
  }
  void fail_wait() const {
    if (const auto won = entry_.won) won->end(absl::AbortedError("The candidacy has ended."));
  }
  void on_event(index_t /*at*/, std::string_view event) override {
    const auto e = decode_as<election_machine::events, election_proto::Elected>(event);
    if (e && is_mine(e->candidacy())) return on_elected(index_t{e->epoch()});
    const auto resigned = decode_as<election_machine::events, election_proto::Resigned>(event);
    if (resigned && is_mine(resigned->candidacy())) give_up();
    const auto gone = decode_as<election_machine::events, election_proto::Deleted>(event);
    if (gone && is_mine(gone->candidacy())) lose();
  }
  void on_denied(const resources::denial_notice& /*notice*/) override {
    if (!id_.is_none() && epoch_.is_none()) lose();
  }
  void on_unseen_deletion() override {
    if (!id_.is_none()) lose();
  }
  void lose() {
    end();
    lost->lose();
  }
  [[nodiscard]] bool is_mine(std::uint64_t id) const {
    return !id_.is_none() && index_t{id} == id_;
  }
  void on_state(session_state state) override {
    if (state == session_state::closed) return give_up();
    if (state != session_state::expired) return enters_again_ ? enter_again() : void();
    if (enters_again_) return;
    if (id_.is_none() || !epoch_.is_none()) return lose();
    id_ = {};
    lost->give_up();
    enters_again_ = true;
  }
  // Runs while the next session opens, so that it comes before the user's calls there.
  void enter_again() {
    if (std::exchange(is_entering_, true)) return;
    ++attempts_;
    send_restoring(
        entry_.operation,
        [this](const auto& reply) {
          on_entered_again(parse_reply<election_proto::Entered>(reply));
        },
        [this] { return enters_again_; });
  }
  void on_entered_again(const absl::StatusOr<election_proto::Entered>& answer) {
    is_entering_ = false;
    if (!enters_again_) return answer.ok() ? withdraw() : void();
    if (resources::is_without_session(answer.status())) return enter_again();
    // That session has expired too: the next state calls `enter_again`.
    if (absl::IsAborted(answer.status())) return;
    if (absl::IsPermissionDenied(answer.status())) {
      lost->hold({});
      return lose();
    }
    if (absl::IsResourceExhausted(answer.status())) return enter_later();
    // Another handle of this client was faster, or there is no next session.
    if (!answer.ok()) return end();
    on_entered(*answer, entry_);
    if (answer->epoch() != 0) on_elected(index_t{answer->epoch()});
  }
  // The cluster is full. A change of the session's state may cause an attempt first.
  void enter_later() {
    const auto by = session();
    if (by == nullptr) return;
    by->call_after(std::chrono::seconds{1}, [this, weak = weak_from_this(), refused = attempts_] {
      const auto alive = weak.lock();
      if (alive != nullptr && enters_again_ && attempts_ == refused) enter_again();
    });
  }
  // Withdraws a renewed candidacy that a call of `resign` has overtaken.
  void withdraw() {
    send_restoring(
        encode_op<election_machine::commands>(resignation()), resources::ignore_reply, [this] {
          return id_.is_none();
        });
  }
  void give_up() {
    end();
    lost->give_up();
  }
  void end() {
    id_ = epoch_ = {};
    fail_wait();
    entry_ = {};
    enters_again_ = false;
    unpin();
  }

  index_t id_;     // none: not a candidate
  index_t epoch_;  // none: not the leader
  entry entry_;
  bool enters_again_ = false;   // the session expired while the candidate was waiting
  bool is_entering_ = false;    // the command to enter again is in flight
  std::uint64_t attempts_ = 0;  // to enter again
};

election::election(const std::shared_ptr<invoker>& session, const std::string& name)
    : handle(session, name, type_name), candidacy_(std::make_shared<candidacy>(*session, name)) {
  candidacy_->start(session, {name, type()});
}

future<void> election::run(
    std::string candidate, std::function<void(index_t epoch)> elected) const {
  return enter(std::move(candidate), std::move(elected), nullptr);
}

// It resigns only after it has entered: a refusal may mean that another handle is the candidate.
future<fenced_grant> election::win(std::string candidate) const {
  const auto won = std::make_shared<resources::awaited_grant>();
  const future<void> entered = enter(std::move(candidate), nullptr, won);
  resources::when_ready(entered, [won](const absl::Status& how) {
    if (!how.ok()) won->end(how);
  });
  const auto withdraw = [won, entered, one = candidacy_] {
    if (!won->begin_withdrawal()) return;
    resources::when_ready(entered, [won, one](const absl::Status& how) {
      if (!how.ok()) return won->end_withdrawal();
      end_after_resigning(one->resign_once(), won);
    });
  };
  return won->result().controlled_by(std::make_shared<resources::call_control>(withdraw));
}

future<void> election::enter(
    std::string candidate,
    std::function<void(index_t)> elected,
    std::shared_ptr<resources::awaited_grant> won) const {
  election_proto::Run op;
  op.set_candidate(std::move(candidate));
  op.set_handle(candidacy_->number());
  op.set_temporary(is_temporary());
  const promise<void> entered{callbacks()};
  const std::string operation = encode_op<election_machine::commands>(op);
  send_command(
      operation,
      [one = candidacy_,
       entered,
       with =
           candidacy::entry{
               operation,
               resources::kept_off_loop(callbacks(), std::move(elected)),
               std::move(won)}](const absl::StatusOr<outcome>& reply) {
        const auto answer = parse_reply<election_proto::Entered>(reply);
        if (answer.ok()) one->on_entered(*answer, with);
        entered.set(answer.status());  // before `elected` is called
        if (answer.ok() && answer->epoch() != 0) one->on_elected(index_t{answer->epoch()});
      },
      after_loss::send);
  return entered.get_future();
}

future<bool> election::resign() const {
  const promise<bool> resigned{callbacks()};
  send_command(
      encode_op<election_machine::commands>(candidacy_->resignation()),
      [one = candidacy_,
       resigned,
       doubt = candidacy_->lost->doubt(),
       any = candidacy_->releases->begin()](const auto& reply) {
        const absl::StatusOr<bool> answer = resources::yes_or_no<election_proto::Answer>(reply);
        one->on_resigned(answer.status());
        if (answer.value_or(false)) one->releases->record(reply->index);
        doubt->cancel();
        any->cancel();
        if (!answer.ok() && !resources::is_outage(answer.status())) return resigned.set(answer);
        // The handle's own entry may still be under way, and would make the next `run` fail.
        one->after_restoring([resigned, answer] { resigned.set(answer); });
      },
      after_loss::send);
  return resigned.get_future();
}

fenced_grant election::leadership(index_t epoch) const {
  return candidacy_->grant(epoch);
}

future<bool> election::prune() const {
  return command<election_machine>(
      election_proto::Prune{}, resources::yes_or_no<election_proto::Answer>);
}

future<bool> election::is_leader(index_t epoch) const {
  election_proto::IsLeader op;
  op.set_epoch(epoch.value());
  return query<election_machine>(
      op, consistency::atomic, resources::yes_or_no<election_proto::Answer>);
}

future<std::optional<election_leader>> election::leader(freshness level) const {
  return query<election_machine>(
      election_proto::GetLeader{}, level, reading<election_proto::Leader>(leader_of));
}

future<std::vector<election_candidate>> election::candidates(freshness level) const {
  using list = std::vector<election_candidate>;
  return query<election_machine>(
      election_proto::GetCandidates{},
      level,
      reading<election_proto::Candidates>([](const election_proto::Candidates& reply) {
        list result;
        for (const auto& each : reply.candidates())
          result.push_back({session_id{each.session()}, each.candidate()});
        return result;
      }));
}

subscription election::on_change(std::function<void(const election_change&)> listener) const {
  const auto on_event = [listener = std::move(listener)](index_t index, std::string_view event) {
    if (const auto e = decode_as<election_machine::events, election_proto::LeaderChanged>(event))
      listener({index, leader_of(e->leader())});
  };
  election_proto::Listen listen;
  listen.set_temporary(is_temporary());
  return subscribe(
      resources::listen_operations_of<election_machine::commands>(
          std::move(listen), election_proto::Unlisten{}),
      on_event);
}

listening election::on_lost(const std::function<void(index_t epoch)>& listener) const {
  return candidacy_->lost->listen(listener).keeping(std::make_shared<const election>(*this));
}

}  // namespace atomix
