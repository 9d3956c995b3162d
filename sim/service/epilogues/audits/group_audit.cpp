// SPDX-License-Identifier: Apache-2.0
// A group: its members are those that have neither left nor been told of a removal, with their last
// data. Only its leader holds a term, and a term that is taken away is told once.
#include "sim/service/epilogues/audits/audit_subject.hpp"

#include "resources/group/group.hpp"
#include "resources/handle/retry_when_full.hpp"

#include <algorithm>
#include <list>

namespace atomix::sim {
namespace {

class group_audit final : public audit_subject {
 public:
  using audit_subject::audit_subject;

  void act(audit_client& client, prng& rng) override {
    const auto open = std::ranges::find_if(
        members_, [&](const membership& m) { return &m.by == &client && !m.is_over(); });
    if (open == members_.end()) return join(client);
    if (open->is_busy()) return;
    switch (rng.below(8)) {
      case 0:
        return leave(*open, rng);
      case 1:
        open->may_be_removed = true;
        return static_cast<void>(truth_.remove_member(open->id));
      case 2:
        open->gives_term_up = true;
        return static_cast<void>(open->handle.resign());
      case 3:
      case 4:
        return update(*open);
      default:
        return;
    }
  }

  void destroy() override { static_cast<void>(truth_.force_destroy()); }

  [[nodiscard]] bool knows_losses(const audit_client& client) const override {
    return std::ranges::all_of(members_, [&client](const membership& each) {
      return &each.by != &client || each.term.is_none() || each.gives_term_up
             || !each.lost->empty();
    });
  }

  std::string disagreement() override {
    const std::vector<group_member> listed = scene().value_of(truth_.members());
    term_ = scene().value_of(truth_.leader());
    std::size_t believed = 0;
    for (const membership& each : members_) {
      if (each.is_busy()) return "a call of a group goes on";
      scene().check_error(each.by, "a join", each.joined.get().status());
      const auto found = std::ranges::find(listed, each.id, &group_member::id);
      const bool is_listed = found != listed.end();
      if (is_listed == each.is_over())
        return each.by.name() + (is_listed ? " is still a member" : " is no member any more");
      if (is_listed) ++believed;
      if (is_listed && !std::ranges::contains(*each.data, found->data))
        return each.by.name() + " is a member with outdated data";
      if (std::string wrong = of_notices(each); !wrong.empty()) return wrong;
    }
    return believed == listed.size() ? "" : "the group has a member that no client knows";
  }

  void end_round(prng& /*rng*/) override {
    members_.remove_if([](const membership& each) { return each.is_over(); });
    for (membership& each : members_) {
      each.term = term_.leader == each.id ? term_.term : index_t{};
      each.lost->clear();
      each.gives_term_up = false;
    }
  }

 private:
  struct membership {
    audit_client& by;
    group handle;
    std::string id;
    future<group_member> joined;
    /// The data that the member may have: several after updates with an unknown outcome.
    std::shared_ptr<std::vector<std::string>> data = std::make_shared<std::vector<std::string>>();
    std::shared_ptr<std::vector<index_t>> lost = std::make_shared<std::vector<index_t>>();
    notice_count removed = {};
    listening of_losses = {};
    listening of_removals = {};
    std::optional<future<bool>> left = {};
    index_t term = {};  // the term in which it led at the start of the round
    bool gives_term_up = false;
    bool may_be_removed = false;

    [[nodiscard]] bool is_busy() const { return !joined.is_ready() || (left && !left->is_ready()); }
    [[nodiscard]] bool is_over() const {
      if (is_busy()) return false;
      if (by.is_closed() || !joined.get().ok() || removed.value() != 0) return true;
      if (!left) return false;
      // A member that has left during an outage must not come back.
      const absl::Status how = left->get().status();
      return certainty_of(how) != certainty::not_done || resources::is_outage(how);
    }
  };

  void join(audit_client& client) {
    const group handle{client.session(), truth_.name()};
    group_membership as;
    as.id = as.data = absl::StrCat("member ", ++names_);
    membership& one = members_.emplace_back(membership{client, handle, as.id, handle.join(as)});
    one.data->push_back(as.data);
    one.of_losses = handle.on_lost([to = one.lost](index_t term) { to->push_back(term); });
    one.of_removals = handle.on_removed(one.removed);
  }

  static void leave(membership& one, prng& rng) {
    const fenced_grant lead = one.handle.leadership(one.term);
    one.gives_term_up = true;
    one.left = lead.is_held() && rng.chance(1, 2) ? lead.release() : one.handle.leave();
  }

  void update(const membership& one) {
    const std::string data = absl::StrCat("data ", ++names_);
    one.handle.update(data).then([data, known = one.data](const absl::StatusOr<bool>& done) {
      if (done.value_or(false)) known->clear();
      if (done.value_or(certainty_of(done.status()) == certainty::unknown)) known->push_back(data);
    });
  }

  [[nodiscard]] std::string of_notices(const membership& one) const {
    const std::string& name = one.by.name();
    if (one.handle.leadership(term_.term).is_held() != (term_.leader == one.id))
      return name + " is wrong about who leads the group";
    const bool may_be_removed =
        one.may_be_removed || scene().has_deletion() || one.by.has_lacked(access_level::write);
    if (!one.lost->empty() && !may_be_removed && one.by.expiries() == 0)
      return name + " loses a term for no reason";
    if (!one.term.is_none()) {
      const bool is_over = one.term != term_.term || term_.leader != one.id;
      const auto told = std::ranges::count(*one.lost, one.term);
      const bool must_be_told = is_over && !one.gives_term_up && !one.by.is_closed();
      if (told > (is_over ? 1 : 0) || (must_be_told && told == 0))
        return absl::StrCat(name, " is told ", told, " times that it has lost its term");
      if (is_over && one.handle.leadership(one.term).is_held()) return name + " holds an old term";
    }
    return one.removed.unless(0, may_be_removed ? 1 : 0, one.by, "on_removed");
  }

  const group truth_{auditor(), shared("group")};
  group_term term_;  // the term at the last read
  std::list<membership> members_;
  std::uint64_t names_ = 0;
};

}  // namespace

const subject_maker audit_group = make_subject<group_audit>;

}  // namespace atomix::sim
