// SPDX-License-Identifier: Apache-2.0
#include "sim/service/counts/conditional_checks.hpp"
#include "sim/service/resources/calls_of.hpp"
#include "sim/service/resources/exclusive_grant.hpp"
#include "sim/service/resources/resource_type.hpp"

#include "resources/election/election.hpp"
#include "resources/election/machine.hpp"
#include "resources/handle/grant_deadline.hpp"
#include "resources/handle/retry_when_full.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <functional>
#include <utility>

namespace atomix {

inline std::string fields_of(const election_leader& leader) {
  return sim::text_of_all(leader.session, leader.epoch, leader.candidate);
}
inline std::string fields_of(const election_candidate& one) {
  return sim::text_of_all(one.session, one.candidate);
}

}  // namespace atomix

namespace atomix::sim {
namespace {

namespace election_proto = resources::election::proto;

/// The calls that the two generators below share.
class election_calls : public calls_of<election, resources::election::machine> {
 public:
  using calls_of::calls_of;

  void unbind() override {
    hears_of_loss_.cancel();
    belief_.reset();
    calls_of::unbind();
  }

 protected:
  void listen_for_loss(const std::function<void(index_t)>& lost) {
    hears_of_loss_ = it().on_lost(lost);
  }

  void believe_in(index_t epoch, call_moment asked) {
    if (is_bound()) belief_ = believe(it().leadership(epoch), {asked});
  }

  /// A leadership that was given up is not reported as lost.
  void stop_believing() { belief_.reset(); }
  [[nodiscard]] expected_call resignation() const {
    return command<election_proto::Resign, election_proto::Answer>();
  }

  void is_leader(index_t epoch, const inspection<bool>& inspect = {}) {
    query<election_proto::IsLeader, election_proto::Answer>(consistency::atomic, epoch)
        .from(it().is_leader(epoch), inspect);
  }

  void read_leader(freshness level) {
    query<election_proto::GetLeader>(level)
        .gives<election_proto::Leader>(
            [](const auto& r) { return r.epoch() == 0 ? "nil" : as_text(r); })
        .from(it().leader(level));
  }

 private:
  std::shared_ptr<belief> belief_;  // the belief in the last leadership; kept after its end
  listening hears_of_loss_;
};

/// All clients run for one leadership. Two clients must never believe that they lead at once, and
/// epochs must increase.
class contended_election final : public election_calls {
 public:
  explicit contended_election(const generator_parts& p) : election_calls(p), grant_(parts()) {}

  void bind(const std::shared_ptr<invoker>& session) override {
    calls_of::bind(session);
    listen_for_loss([this](index_t epoch) { lost(epoch); });
    monitor()->observe_first(on_event_);
    monitor()->observe_replies(std::bind_front(&contended_election::on_reply, this));
    enters_again_ = false;
    next_session();
  }
  void next_session() override {
    forget();
    ++generation_;
    candidate_ = entered_ = std::exchange(enters_again_, false);
    if (!candidate_) run_ = 0;
  }
  void session_changed(session_state state) override {
    if (state == session_state::expired) {
      enters_again_ = entered_ && !grant_.token();
      candidate_ = entered_ = resigning_ = false;
    }
    grant_.session_changed(state);
  }
  void session_left() override { forget(); }
  void session_over() override { grant_.check_told(std::exchange(resigned_, false)); }

  void call(prng& rng) override {
    if (!candidate_ && former_ && rng.chance(1, 4)) return ask_whether_former();
    if (!candidate_) return run();
    if (grant_.token() && rng.chance(1, 2)) return ask_whether_leader();
    if (grant_.token() || rng.chance(1, 8)) return resign();
    read_leader({});
  }
  bool let_go() override {
    if (!candidate_) return false;
    resign();
    return true;
  }
  void look() override {
    look_at(it().leader(), "there is a leader still", [](const auto& leader) { return !leader; });
  }

 private:
  void run() {
    candidate_ = true;
    resigned_ = false;
    run_ = ++runs_;
    const auto entry = command<election_proto::Run>(parts().client, false)
                           .checked(it().run(parts().client, [this, run = run_](index_t epoch) {
                             elected(epoch, run);
                           }));
    wait_for(entry, [this, g = generation_](const absl::Status& s) {
      if (s.code() == absl::StatusCode::kFailedPrecondition && !by().is_without_session())
        by().report("election", "refused for no reason: " + s.ToString());
      if (g == generation_) candidate_ = entered_ = s.ok();
    });
  }
  void elected(index_t epoch, std::uint64_t run) {
    if (run != run_) return by().report("election", "won by a session after it had expired");
    last_won_ = epoch;
    if (!resigning_ && !by().is_leaving()) grant_.granted(epoch);
    believe_in(epoch, 0);
  }
  // The history compares these two with the log.
  void on_event(index_t /*at*/, const any_message& event) {
    if (const auto* const e = message_as<election_proto::Elected>(event))
      granted_ = index_t{e->epoch()};
  }

  void on_reply(std::string_view command, const absl::StatusOr<outcome>& reply) {
    using commands = resources::election::machine::commands;
    if (!reply.ok() || !resources::is_encoded_as<commands, election_proto::Run>(command)) return;
    granted_ = std::max(granted_, index_t{parsed<election_proto::Entered>(reply->result).epoch()});
  }

  // If the session ends before `elected` could begin, the handle reports only the loss. A session
  // ends its grants before it delivers its last replies and reports its new state.
  void lost(index_t epoch) {
    const auto until = monitor()->deadline();
    const bool has_ended = by().is_without_session() || (until != nullptr && !until->holds());
    const bool was_unheard = run_ != 0 && epoch > last_won_ && epoch == granted_ && has_ended;
    count_case(conditional::lost_leadership, was_unheard);
    if (!was_unheard) return grant_.told_lost(epoch);
    entered_ = enters_again_ = false;
  }
  void resign() {
    by().call_began();
    resigning_ = resigned_ = true;
    const std::optional<index_t> given_up = grant_.token();
    if (given_up) entered_ = false;  // a former leader does not enter the election again
    grant_.give_up();
    // A candidacy that the handle repeats may come after this call, also if it was refused.
    const bool is_full = absl::IsResourceExhausted(monitor()->last_own_reply());
    if (is_full) count_exempt(conditional::lost_leadership);
    const bool was_sure = grant_.is_sure() && !monitor()->has_own_calls() && !is_full;
    const fenced_grant lead = it().leadership(given_up.value_or(index_t{}));
    const bool releases = lead.is_held() && noise().chance(1, 3);
    if (releases) stop_believing();
    const future<bool> call = releases ? resignation().with_retry().checked(lead.release())
                                       : resignation().checked(it().resign());
    call.then([this, given_up, was_sure, g = generation_](const absl::StatusOr<bool>& resigned) {
      if (resigned.ok() && given_up) former_ = given_up;
      // An outage has ended the candidacy, and the handle does not enter again after this call.
      const bool is_outage = resources::is_outage(resigned.status());
      if (is_outage || certainty_of(resigned.status()) == certainty::unknown) enters_again_ = false;
      if (g == generation_) {
        resigning_ = false;
        candidate_ = !resigned.ok() && !is_outage;
        entered_ = entered_ && candidate_;
        if (resigned.ok() && !*resigned && was_sure && grant_.is_sure())
          by().report("election", "candidacy lost while the session is open");
      }
      by().call_ended(resigned.status());
    });
  }
  void ask_whether_leader() {
    is_leader(*grant_.token(), [this, g = generation_](const absl::StatusOr<bool>& leads) {
      if (leads.ok() && !*leads && grant_.token() && g == generation_ && grant_.is_sure())
        by().report("election", "leadership lost while the session is open");
    });
  }
  void ask_whether_former() {
    is_leader(*former_, [this](const absl::StatusOr<bool>& leads) {
      if (leads.ok() && *leads)
        by().report("election", "still leads in an epoch that it has resigned");
    });
  }
  void forget() {
    candidate_ = entered_ = resigning_ = false;
    grant_.give_up();
  }

  exclusive_grant grant_;
  bool resigned_ = false;          // the client has resigned, or tried to
  std::optional<index_t> former_;  // the last epoch that the client has resigned
  index_t last_won_;
  index_t granted_;  // the last epoch that the cluster has sent to this client
  std::shared_ptr<event_observer> on_event_ =
      std::make_shared<event_observer>(std::bind_front(&contended_election::on_event, this));
  bool candidate_ = false;  // the client is a candidate, or about to become one
  bool entered_ = false;
  bool enters_again_ = false;  // the session expired while it waited; the handle runs again
  bool resigning_ = false;
  std::uint64_t runs_ = 0;
  std::uint64_t run_ = 0;         // the candidacy that may be elected; 0: none
  std::uint64_t generation_ = 0;  // counts sessions
};

/// An election that is deleted while it has candidates, and whose candidates may use handles that
/// are destroyed before they are elected.
class shared_election final : public election_calls {
 public:
  using election_calls::election_calls;

  void bind(const std::shared_ptr<invoker>& session) override {
    calls_of::bind(session);
    candidate_.reset();
    told_.reset();
    listen_for_loss([this](index_t /*epoch*/) { candidate_.reset(); });
  }

  void call(prng& rng) override {
    const std::uint64_t some = rng.below(200);
    // Often none, which a client that does not lead may pass.
    const index_t epoch{some < 50 ? 0 : some};
    const freshness level = draw_level(rng);
    if (rng.chance(1, 16))
      return command<election_proto::Prune, election_proto::Answer>().from(it().prune());
    switch (rng.below(6)) {
      case 0:
        return run(another(), false);
      case 1:
        return run(it(), true);
      case 2:
        return resignation().from(it().resign(), [this](const absl::StatusOr<bool>& resigned) {
          if (certainty_of(resigned.status()) != certainty::not_done
              || resources::is_outage(resigned.status()))
            candidate_.reset();
        });
      case 3:
        return is_leader(epoch);
      case 4:
        return query<election_proto::GetCandidates, election_proto::Candidates>(level).from(
            it().candidates(level));
      default:
        return read_leader(level);
    }
  }

  // A candidate stays one until it resigns or is told of a loss. In the end, the leader must have
  // been told that it leads.
  void look() override {
    const auto is_final = [this](const std::vector<election_candidate>& all) {
      if (all.empty()) return !candidate_;
      if (told_ && all.front().candidate == told_->text && !*told_->is_elected) return false;
      return !candidate_ || std::ranges::contains(all, *candidate_, &election_candidate::candidate);
    };
    look_at(
        it().candidates(consistency::atomic), "a candidate is missing, or was not told", is_final);
  }

  [[nodiscard]] subscription listen(
      prng& /*rng*/, const std::shared_ptr<listener_check>& check) override {
    check->expect(monitor(), [](const any_message& e) {
      return message_as<election_proto::LeaderChanged>(e) ? as_text(e) : "";
    });
    const auto listener = [this, check](const election_change& e) {
      if (check->hear(e.index, as_text(e.leader)))
        static_cast<void>(it().leader(consistency::sequential));
    };
    return command<election_proto::Listen>(is_temporary()).made(it().on_change(listener));
  }

 private:
  /// The last candidacy. Its callback hears of the election, even if its handle is gone.
  struct last_candidacy {
    std::string text;
    std::shared_ptr<bool> is_elected;
  };

  void run(const election& with, bool is_own_handle) {
    const last_candidacy entry{
        absl::StrCat(parts().client, " ", ++runs_), std::make_shared<bool>()};
    const auto entered = [this, entry, is_own_handle](const absl::Status& how) {
      if (!how.ok()) return;
      told_ = entry;
      candidate_ = is_own_handle ? std::optional{entry.text} : std::nullopt;
    };
    const auto elected = [this, entry, is_own_handle, asked = beliefs().now()](index_t epoch) {
      *entry.is_elected = true;
      if (is_own_handle) believe_in(epoch, asked);
    };
    command<election_proto::Run>(entry.text, is_temporary())
        .from(with.run(entry.text, elected), entered);
  }

  std::optional<std::string> candidate_;  // the candidacy of the handle that is kept
  std::optional<last_candidacy> told_;
  std::uint64_t runs_ = 0;
};

}  // namespace

std::unique_ptr<call_generator> generate_election_calls(const generator_parts& parts) {
  if (parts.calls == repertoire::everything) return std::make_unique<shared_election>(parts);
  return std::make_unique<contended_election>(parts);
}

}  // namespace atomix::sim
