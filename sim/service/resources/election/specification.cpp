// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/edn_values.hpp"
#include "sim/service/resources/machine_operations.hpp"
#include "sim/service/resources/resource_type.hpp"

#include "resources/election/machine.hpp"

#include <algorithm>

namespace atomix::sim {
namespace {

namespace election_proto = resources::election::proto;
using election_machine = resources::election::machine;

class election_specification final : public specification_with_listeners<
                                         election_specification,
                                         election_machine,
                                         election_proto::Listen,
                                         election_proto::Unlisten,
                                         checker_model::well_known> {
 public:
  // Remove all ending sessions before the next leader is elected.
  void end_sessions(const std::set<session_id>& sessions) override {
    specification_with_listeners::end_sessions(sessions);
    const bool over = !race_.empty() && sessions.contains(race_.front().session);
    const session_id leader = race_.empty() ? session_id{} : race_.front().session;
    std::erase_if(race_, [&](const candidate& c) {
      return sessions.contains(c.session) || (is_revoked(c.session) && c.session != leader);
    });
    if (over) elect_next();
  }
  [[nodiscard]] bool has_grants() const override { return !race_.empty(); }
  void remove() override {
    for (const candidate& c : race_) {
      election_proto::Deleted event;
      event.set_candidacy(c.entered.value());
      tell(c.session, event);
    }
    if (race_.empty()) return;
    race_.clear();
    elect_next();
  }
  [[nodiscard]] std::vector<std::string> state_queries() const override {
    election_proto::IsLeader last;
    last.set_epoch(epoch_.value());
    return encoded(last, election_proto::GetLeader{}, election_proto::GetCandidates{});
  }

  [[nodiscard]] described_answer describe_answer(
      bool is_query, std::string_view operation, std::string_view answer) const override {
    const std::string f = describe_call(is_query, operation).f;
    if (f == "run") {
      const auto got = parsed<election_proto::Entered>(answer);
      if (got.epoch() == 0) return {checker::certainty::failed, {}, got.candidacy()};
      return {checker::certainty::ok, got.epoch()};
    }
    const bool said_yes = parsed<election_proto::Answer>(answer).yes();
    if (f == "resign" || f == "prune") return {done_if(said_yes), {}};
    if (f == "is-leader") return {checker::certainty::ok, said_yes};
    const auto leader = parsed<election_proto::Leader>(answer);
    return {
        checker::certainty::ok,
        leader.session() == 0 ? checker::value{} : edn_of_bytes(leader.candidate())};
  }
  [[nodiscard]] described_event describe_event(std::string_view event) const override {
    described_event end;
    const auto tell_end = [&end](const auto& m) {
      if constexpr (requires { m.candidacy(); })
        end = {m.candidacy(), checker::certainty::failed, {}};
      if constexpr (std::is_same_v<std::decay_t<decltype(m)>, election_proto::Elected>)
        end = {m.candidacy(), checker::certainty::ok, m.epoch()};
    };
    static_cast<void>(resources::decode_op(election_machine::events{}, event, tell_end));
    return end;
  }

 private:
  friend specification_of;
  using specification_with_listeners::apply;
  using undo = resources::op_list<election_proto::Resign, election_proto::Unlisten>;
  using undo_since_1 = resources::op_list<election_proto::Prune>;
  static constexpr auto yes = yes_or_no<election_proto::Answer>;

  // These describe calls in the terms of the checker's model `election`. A resignation may end a
  // leadership or a candidacy; the caller knows what was held, and fills that in.
  static void describe(described_call& said, const election_proto::Run&) {
    said = {{}, "election", "run", {}};
  }
  static void describe(described_call& said, const election_proto::IsLeader& m) {
    said = {{}, {}, "is-leader", m.epoch()};
  }
  static void describe(described_call&, const google::protobuf::Message&) {}

  struct candidate {
    session_id session;
    std::string text;
    std::uint64_t handle = 0;
    index_t entered;
  };

  specified_answer apply(session_id from, const election_proto::Run& m) {
    make_temporary_if(m.temporary());
    if (place_of(from) != race_.end()) return refused(absl::StatusCode::kFailedPrecondition);
    race_.push_back({from, m.candidate(), m.handle(), index()});
    election_proto::Entered reply;
    reply.set_candidacy(index().value());
    if (race_.size() == 1) {
      epoch_ = std::max(index(), epoch_.next());  // epochs never repeat
      reply.set_epoch(epoch_.value());
      announce();
    }
    return with(reply);
  }
  specified_answer apply(session_id from, const election_proto::Resign& m) {
    const auto place = place_of(from);
    if (place == race_.end()) return yes(false);
    if (place->handle != m.handle()) {
      election_proto::Resigned event;
      event.set_candidacy(place->entered.value());
      tell(from, event);
    }
    const bool led = place == race_.begin();
    race_.erase(place);
    if (led) elect_next();
    return yes(true);
  }
  specified_answer apply(session_id, const election_proto::Prune&) {
    return prune<election_proto::Answer>();
  }

  [[nodiscard]] specified_answer ask(const election_proto::GetLeader&) const {
    return with(leader());
  }
  [[nodiscard]] specified_answer ask(const election_proto::IsLeader& m) const {
    return yes(!race_.empty() && m.epoch() == epoch_.value());
  }
  [[nodiscard]] specified_answer ask(const election_proto::GetCandidates&) const {
    election_proto::Candidates reply;
    for (const candidate& c : race_) {
      auto& added = *reply.add_candidates();
      added.set_session(c.session.value());
      added.set_candidate(c.text);
    }
    return with(reply);
  }

  [[nodiscard]] bool holds_nothing() const override { return race_.empty() && listeners().empty(); }
  // The first candidate leads.
  void elect_next() {
    if (!race_.empty()) {
      epoch_ = std::max(index(), epoch_.next());  // epochs never repeat
      election_proto::Elected event;
      event.set_candidacy(race_.front().entered.value());
      event.set_epoch(epoch_.value());
      tell(race_.front().session, event);
    }
    announce();
  }
  void announce() {
    election_proto::LeaderChanged event;
    if (!race_.empty()) *event.mutable_leader() = leader();
    tell_listeners(event);
  }
  [[nodiscard]] election_proto::Leader leader() const {
    election_proto::Leader reply;
    if (race_.empty()) return reply;
    reply.set_session(race_.front().session.value());
    reply.set_epoch(epoch_.value());
    reply.set_candidate(race_.front().text);
    return reply;
  }
  [[nodiscard]] std::vector<candidate>::const_iterator place_of(session_id session) const {
    return std::ranges::find(race_, session, &candidate::session);
  }

  std::vector<candidate> race_;  // in the order of entering; the first one leads
  index_t epoch_;                // the epoch of the current or last leader
};

}  // namespace

std::unique_ptr<specification> specify_election() {
  return std::make_unique<election_specification>();
}

}  // namespace atomix::sim
