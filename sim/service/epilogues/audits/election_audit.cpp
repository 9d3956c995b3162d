// SPDX-License-Identifier: Apache-2.0
// An election: its candidates are those that have neither resigned nor been told of a loss, and
// only its leader was elected, once.
#include "sim/service/epilogues/audits/audit_subject.hpp"

#include "resources/election/election.hpp"
#include "resources/handle/retry_when_full.hpp"

#include <algorithm>
#include <list>
#include <map>

namespace atomix::sim {
namespace {

class election_audit final : public audit_subject {
 public:
  using audit_subject::audit_subject;

  void act(audit_client& client, prng& rng) override {
    const auto open = std::ranges::find_if(
        candidacies_, [&](const candidacy& c) { return &c.by == &client && !c.is_over(); });
    if (open == candidacies_.end()) return run(client, rng);
    if (open->is_resigning() || !open->entered.is_ready() || rng.chance(1, 2)) return;
    const fenced_grant lead = open->handle.leadership(open->epoch());
    open->is_released = lead.is_held() && rng.chance(1, 2);
    open->resigned = open->is_released ? lead.release() : open->handle.resign();
  }

  void destroy() override { static_cast<void>(truth_.force_destroy()); }

  [[nodiscard]] bool knows_losses(const audit_client& client) const override {
    return std::ranges::all_of(candidacies_, [&client](const candidacy& each) {
      const bool has_led = !each.epoch().is_none() && !each.resigned && each.of_losses;
      return &each.by != &client || !has_led || !each.told->lost.empty();
    });
  }

  std::string disagreement() override {
    const auto listed = scene().value_of(truth_.candidates());
    const auto leader = scene().value_of(truth_.leader());
    std::size_t believed = 0;
    for (candidacy& each : candidacies_) {
      if (!each.entered.is_ready() || each.is_resigning()) return "a call of an election goes on";
      scene().check_error(each.by, "a run", each.entered.get());
      if (!each.of_losses) each.listen();
      const bool is_listed =
          std::ranges::contains(listed, each.text, &election_candidate::candidate);
      if (is_listed == each.is_over())
        return each.by.name() + (is_listed ? " is still a candidate" : " is no candidate any more");
      if (is_listed) ++believed;
      const bool leads = leader && leader->candidate == each.text;
      if (std::string found = of_notices(each, leads ? leader->epoch : index_t{}); !found.empty())
        return found;
    }
    return believed == listed.size() ? "" : "the election has a candidate that no client knows";
  }

  void end_round(prng& /*rng*/) override {
    for (const candidacy& each : candidacies_)
      if (each.is_over()) unused_.insert_or_assign(each.by.name(), each.handle);
    candidacies_.remove_if([](const candidacy& each) { return each.is_over(); });
  }

 private:
  struct epochs {
    std::vector<index_t> elected;
    std::vector<index_t> lost;
  };
  struct candidacy {
    audit_client& by;
    election handle;
    std::string text;
    std::shared_ptr<epochs> told = std::make_shared<epochs>();
    future<void> entered = ready_future<void>(absl::OkStatus());
    std::optional<future<bool>> resigned = {};
    std::optional<listening> of_losses = {};
    bool is_released = false;  // a grant is given up even if its command is not sent

    void listen() {
      of_losses = handle.on_lost([to = told](index_t epoch) { to->lost.push_back(epoch); });
    }
    [[nodiscard]] index_t epoch() const {
      return told->elected.empty() ? index_t{} : told->elected.back();
    }
    [[nodiscard]] bool is_resigning() const { return resigned && !resigned->is_ready(); }
    [[nodiscard]] bool has_resigned() const {
      if (!resigned || !resigned->is_ready()) return false;
      // A candidate that has resigned during an outage must not come back.
      const absl::Status how = resigned->get().status();
      return certainty_of(how) != certainty::not_done || resources::is_outage(how);
    }
    [[nodiscard]] bool is_over() const {
      if (is_resigning()) return false;
      return by.is_closed() || is_released || has_resigned() || !told->lost.empty()
             || (entered.is_ready() && !entered.get().ok());
    }
  };

  /// Some candidates listen for losses only at the end of the round, and they must hear of an
  /// earlier one.
  void run(audit_client& client, prng& rng) {
    const auto used = unused_.extract(client.name());
    candidacy& one = candidacies_.emplace_back(
        candidacy{
            client,
            used ? used.mapped() : election{client.session(), truth_.name()},
            absl::StrCat("run ", ++runs_)});
    if (rng.chance(3, 4)) one.listen();
    one.entered = one.handle.run(one.text, [this, to = one.told](index_t epoch) {
      if (!to->lost.empty()) scene().report("clients are told", "a lost election is reported won");
      to->elected.push_back(epoch);
    });
  }

  /// `epoch` is the one in which the candidacy leads; none if it does not lead.
  [[nodiscard]] std::string of_notices(const candidacy& one, index_t epoch) const {
    const std::string& name = one.by.name();
    const epochs& told = *one.told;
    if (told.elected.size() > 1 || told.lost.size() > 1) return name + " is told twice";
    if (!one.is_over() && one.epoch() != epoch)
      return absl::StrCat(name, " knows the epoch ", one.epoch().value(), ", not ", epoch.value());
    if (one.handle.leadership(one.epoch()).is_held() == epoch.is_none())
      return name + (epoch.is_none() ? " believes that it leads" : " does not hold its leadership");
    if (told.lost.empty()) return {};
    const index_t lost = told.lost.front();
    if (!told.elected.empty() && lost != one.epoch()) return name + " loses another epoch";
    const bool has_cause =
        scene().has_deletion()
        || (lost.is_none() ? one.by.has_lacked(access_level::write) : one.by.expiries() != 0);
    return has_cause ? "" : name + " loses its candidacy for no reason";
  }

  const election truth_{auditor(), shared("election")};
  std::list<candidacy> candidacies_;
  std::map<std::string, election> unused_;  // by client
  std::uint64_t runs_ = 0;
};

}  // namespace

const subject_maker audit_election = make_subject<election_audit>;

}  // namespace atomix::sim
