// SPDX-License-Identifier: Apache-2.0
// What clients are told of their sessions and of the leader, and what the leader lists.
#include "sim/service/epilogues/audits/audit_subject.hpp"
#include "sim/service/history/session_checks.hpp"

#include <algorithm>

namespace atomix::sim {
namespace {

class session_audit final : public audit_subject {
 public:
  using audit_subject::audit_subject;

  std::string disagreement() override {
    const std::vector<session_info> listed = scene().sessions();
    std::size_t open = 1;  // the auditor
    for (const audit_client* each : scene().clients()) {
      if (!each->is_closed()) ++open;
      std::string found = first_of({of_states(*each), of_leader(*each), of_list(*each, listed)});
      if (!found.empty()) return found;
    }
    if (listed.size() == open) return {};
    return absl::StrCat("the leader lists ", listed.size(), " sessions, not ", open);
  }

  void end_round(prng& rng) override {
    if (!rng.chance(1, 8)) return;
    const std::vector<session_info> all = scene().sessions();
    const std::size_t skipped = rng.below(all.size() + 1);
    if (skipped == 0) return;
    if (scene().sessions(session_id{all[skipped - 1].id}).size() != all.size() - skipped)
      scene().report("operators get true answers", "a page of the sessions begins elsewhere");
  }

 private:
  [[nodiscard]] static std::string of_states(const audit_client& client) {
    const std::vector<told_state>& told = client.told();
    const auto is_wrong = [](const told_state& before, const told_state& after) {
      return !may_follow(before.state, after.state);
    };
    const auto expiries = std::ranges::count(told, session_state::expired, &told_state::state);
    const bool has_cause = client.has_outage() || client.is_expelled();
    const bool is_right = std::ranges::adjacent_find(told, is_wrong) == told.end()
                          && told.back().state == client.link().state()
                          && static_cast<unsigned>(expiries) == client.expiries()
                          && (has_cause || told.size() == (client.is_closed() ? 2 : 1));
    if (is_right) return {};
    std::string text = absl::StrCat(client.name(), " had ", client.expiries(), " expiries, and");
    for (const told_state& each : told)
      absl::StrAppend(&text, " was ", std::string{to_string(each.state)});
    return text;
  }

  [[nodiscard]] std::string of_leader(const audit_client& client) {
    const extra_server& leader = scene().leading_server();
    const cluster_view view = client.link().cluster();
    if (client.is_closed()) {
      return client.told_leader().name.empty() ? ""
                                               : client.name() + " has a leader, but is closed";
    }
    const cluster_leader due{leader.setup().name, leader.view().raft.state.term.value()};
    if (view.leader() != due || client.told_leader() != due)
      return absl::StrCat(client.name(), " does not know that ", due.name, " leads in ", due.term);
    const auto is_fine = [](const cluster_member& m) {
      return m.status == member_state::available && m.kind == member_kind::active;
    };
    const auto fine = static_cast<std::size_t>(std::ranges::count_if(view.members(), is_fine));
    return fine == scene().size() ? "" : client.name() + " misses an active member";
  }

  [[nodiscard]] std::string of_list(
      const audit_client& client, const std::vector<session_info>& listed) const {
    if (client.is_closed()) return {};
    const auto found = std::ranges::find(listed, client.link().id().value(), &session_info::id);
    const std::uint64_t timeout_ms = client.options().timeout_ms;
    const bool is_right = found != listed.end() && found->label == client.name()
                          && found->state == session_info::standing::connected
                          && found->principal == (scene().has_rules() ? client.name() : "")
                          && found->timeout_ms == timeout_ms && found->left_ms >= timeout_ms / 3
                          && found->left_ms <= timeout_ms + 20 && !found->address.empty();
    return is_right ? "" : "the leader lists the session of " + client.name() + " wrongly";
  }
};

}  // namespace

const subject_maker audit_sessions = make_subject<session_audit>;

}  // namespace atomix::sim
