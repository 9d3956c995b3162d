// SPDX-License-Identifier: Apache-2.0
#include "sim/resources/exclusive_holders.hpp"
#include "sim/resources/resource_type.hpp"

#include "resources/election/election.hpp"

#include <absl/strings/str_cat.h>

#include <utility>

namespace atomix::sim {
namespace {

/// All clients run for one leadership. Two that are connected never lead both; epochs only grow.
class contended_election final : public calls_of<election> {
 public:
  explicit contended_election(const generator_parts& p) : calls_of(p), grant_(parts()) {}

  void bind(const std::shared_ptr<invoker>& session) override {
    calls_of::bind(session);
    hears_of_loss_ = it().on_lost([this](index_t epoch) { grant_.told_lost(epoch); });
    enters_again_ = false;
    next_session();
  }
  void unbind() override {
    hears_of_loss_.cancel();
    calls_of::unbind();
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

  void call(prng& chance) override {
    if (!candidate_ && former_ && chance.chance(1, 4)) return ask_whether_former();
    if (!candidate_) return run();
    if (grant_.token() && chance.chance(1, 2)) return ask_whether_leader();
    if (grant_.token() || chance.chance(1, 8)) return resign();
    wait_for(it().leader());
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
    const auto entry =
        it().run(parts().client, [this, run = run_](index_t epoch) { elected(epoch, run); });
    wait_for(entry, [this, g = generation_](const absl::Status& s) {
      if (s.code() == absl::StatusCode::kFailedPrecondition && !by().is_without_session())
        by().report("election", "refused for no reason: " + s.ToString());
      if (g == generation_) candidate_ = entered_ = s.ok();
    });
  }
  void elected(index_t epoch, std::uint64_t run) {
    if (run != run_) return by().report("election", "won by a session after it had expired");
    if (!resigning_ && !by().is_leaving()) grant_.granted(epoch);
  }
  void resign() {
    by().call_began();
    resigning_ = resigned_ = true;
    const std::optional<index_t> given_up = grant_.token();
    if (given_up) entered_ = false;  // who led does not enter again
    grant_.give_up();
    it().resign().then([this, given_up, was_sure = grant_.is_sure(), g = generation_](
                           const absl::StatusOr<bool>& resigned) {
      if (resigned.ok() && given_up) former_ = given_up;
      if (certainty_of(resigned.status()) == certainty::unknown) enters_again_ = false;
      if (g == generation_) {
        resigning_ = false;
        candidate_ = !resigned.ok();
        entered_ = entered_ && candidate_;
        if (resigned.ok() && !*resigned && was_sure && grant_.is_sure())
          by().report("election", "candidacy lost while the session is open");
      }
      by().call_ended(resigned.status());
    });
  }
  void ask_whether_leader() {
    wait_for(
        it().is_leader(*grant_.token()),
        [this, g = generation_](const absl::StatusOr<bool>& leads) {
          if (leads.ok() && !*leads && grant_.token() && g == generation_ && grant_.is_sure())
            by().report("election", "leadership lost while the session is open");
        });
  }
  void ask_whether_former() {
    wait_for(it().is_leader(*former_), [this](const absl::StatusOr<bool>& leads) {
      if (leads.ok() && *leads)
        by().report("election", "still leads in an epoch that it has resigned");
    });
  }
  void forget() {
    candidate_ = entered_ = resigning_ = false;
    grant_.give_up();
  }

  exclusive_grant grant_;
  listening hears_of_loss_;
  bool resigned_ = false;          // or tried to
  std::optional<index_t> former_;  // the epoch that it has resigned last
  bool candidate_ = false;         // or about to be
  bool entered_ = false;
  bool enters_again_ = false;  // its session expired while it waited: the handle sees to that
  bool resigning_ = false;
  std::uint64_t runs_ = 0;
  std::uint64_t run_ = 0;         // the one that may be elected; 0: none
  std::uint64_t generation_ = 0;  // of the session
};

/// It is deleted under its candidates, and they run by handles that are gone before they are
/// elected.
class shared_election final : public calls_of<election> {
 public:
  using calls_of::calls_of;

  void bind(const std::shared_ptr<invoker>& session) override {
    calls_of::bind(session);
    next_session();
  }
  void next_session() override { passing_.reset(); }

  void call(prng& chance) override {
    const std::uint64_t some = chance.below(200);
    const index_t epoch{some < 50 ? 0 : some};  // none, as who does not lead may keep it
    const std::string text = draw_text(chance);
    const consistency level = draw_level(chance);
    switch (chance.below(6)) {
      case 0:
        return run_in_passing();
      case 1:
        return wait_for(it().run(text, [](index_t) {}));
      case 2:
        return wait_for(it().resign());
      case 3:
        return wait_for(it().is_leader(epoch));
      case 4:
        return wait_for(it().candidates(level));
      default:
        return wait_for(it().leader(level));
    }
  }
  // The leader has been told so.
  void look() override {
    look_at(it().leader(), "elected, and not told so yet", [this](const auto& leader) {
      return !leader || !passing_ || leader->candidate != passing_->text || *passing_->told;
    });
  }
  [[nodiscard]] subscription listen(prng& /*chance*/, change_listener hear) override {
    return it().on_change([this, hear = std::move(hear)](const election_change& change) {
      if (hear(change.index)) static_cast<void>(it().leader(consistency::sequential));
    });
  }

 private:
  /// It ran last by a handle that is gone: its callback hears of the election all the same.
  struct passing_candidate {
    std::string text;
    std::shared_ptr<bool> told;
  };
  void run_in_passing() {
    passing_ = passing_candidate{
        absl::StrCat(parts().client, " passing ", ++runs_), std::make_shared<bool>(false)};
    const election by_another = another();
    wait_for(by_another.run(passing_->text, [told = passing_->told](index_t) { *told = true; }));
  }

  std::optional<passing_candidate> passing_;
  std::uint64_t runs_ = 0;
};

}  // namespace

std::unique_ptr<call_generator> generate_election_calls(const generator_parts& parts) {
  if (parts.calls == repertoire::everything) return std::make_unique<shared_election>(parts);
  return std::make_unique<contended_election>(parts);
}

}  // namespace atomix::sim
