// SPDX-License-Identifier: Apache-2.0
// What all calls have in common: futures and their order, the limits of a client, and what it may
// see of the cluster's resources.
#include "actors/base/status_reply.hpp"
#include "actors/session/owner_calls.hpp"
#include "sim/service/epilogues/audits/audit_subject.hpp"

#include "resources/counter/counter.hpp"
#include "resources/lock/lock.hpp"
#include "resources/value/value.hpp"

#include <absl/strings/str_join.h>

#include <algorithm>

namespace atomix::sim {
namespace {

class call_audit final : public audit_subject {
 public:
  explicit call_audit(audit_cluster& cluster) : audit_subject(cluster) {
    for (const std::string& name : {shared("held"), std::string{"secret"}})
      scene().value_of(lock{auditor(), name}.acquire());
  }

  void end_round(prng& rng) override {
    const audit_client& client = scene().any_client(rng);
    switch (rng.below(24)) {
      case 0:
        return exceed_limits(client);
      case 1:
      case 2:
        return list_resources(client, rng);
      case 3:
      case 4:
        return look_at_holders(client);
      case 5:
        return connect_without_rule(rng);
      case 6:
      case 7:
        return combine_futures(client, rng);
      default:
        return;
    }
  }

 private:
  using number = absl::StatusOr<std::int64_t>;

  void expect(bool holds, const std::string& otherwise) const {
    if (!holds) scene().report("handles", otherwise);
  }

  [[nodiscard]] static counter counter_of(const audit_client& client) {
    return {client.session(), absl::StrCat(free_prefix, "counter")};
  }

  /// Continuations run in the order of the commands, whatever was made of their futures.
  void combine_futures(const audit_client& client, prng& rng) const {
    const counter count = counter_of(client);
    std::int64_t sum = scene().value_of(count.get());
    const auto seen = std::make_shared<std::vector<std::int64_t>>();
    const auto note = [seen](const number& n) {
      seen->push_back(n.value_or(0));
    };
    std::vector<std::int64_t> due;
    for (std::uint64_t left = rng.between(2, 8); left > 0; --left) {
      const future<std::int64_t> call = count.increment_and_get();
      ++sum;
      const std::uint64_t how = rng.between(1, 3);
      const auto negate = [](const number& n) -> number {
        return -n.value_or(0);
      };
      const auto negate_later = [](std::int64_t n) {
        return ready_future<std::int64_t>(-n);
      };
      future<std::int64_t> made = call;
      if (how == 1) made = transform<std::int64_t>(call, negate);
      if (how == 2) made = chain<std::int64_t>(call, negate_later);
      made.then(note);
      made.then([note](const number& n) { note(n.value_or(0) * 2); });
      due.insert(due.end(), {how == 3 ? sum : -sum, how == 3 ? 2 * sum : -2 * sum});
    }
    expect(scene().value_of(count.get(consistency::sequential)) == sum, "a command is missing");
    static_cast<void>(scene().wait_until([&client] { return client.is_idle(); }, time_to_tell));
    expect(
        *seen == due,
        "continuations get " + absl::StrJoin(*seen, " ") + ", not " + absl::StrJoin(due, " "));
  }

  void exceed_limits(const audit_client& client) const {
    // Watches, mirrors and leases have calls of their own.
    constexpr std::size_t other_calls_max = 16;
    const counter count = counter_of(client);
    const std::int64_t before = scene().value_of(count.get());
    const std::size_t limit = client.options().outstanding_max;
    std::vector<future<std::int64_t>> calls;
    while (calls.size() < limit + 2)
      calls.push_back(count.increment_and_get());
    std::size_t accepted = 0;
    for (const future<std::int64_t>& each : calls) {
      const absl::Status how = scene().finish(each).status();
      if (how.ok()) ++accepted;
      expect(how.ok() || is_too_many_at_once(how), "one call of many ends with " + how.ToString());
    }
    const auto applied = static_cast<std::size_t>(scene().value_of(count.get()) - before);
    expect(
        applied == accepted && accepted <= limit && accepted + other_calls_max >= limit,
        absl::StrCat(accepted, " calls are accepted at once, and ", applied, " applied"));

    const value<std::string> text{client.session(), absl::StrCat(free_prefix, "text")};
    const std::size_t bytes = client.options().operation_bytes_max;
    scene().value_of(text.set(std::string(bytes - 64, '.')));
    const absl::Status how = scene().finish(text.set(std::string(bytes + 1, '.')));
    expect(absl::IsInvalidArgument(how), "too large a command ends with " + how.ToString());
  }

  /// A client without an access rule must end, or keep trying until it has one.
  void connect_without_rule(prng& rng) {
    if (!scene().has_rules()) return;
    const audit_client& like = scene().auditor();
    audit_client_setup setup{absl::StrCat("stranger ", ++strangers_), like.host(), true};
    setup.options = like.options();
    setup.options.ends_if_refused = rng.chance(1, 2);
    const audit_client stranger{scene().context(), setup};
    actors::session& link = stranger.link();
    const session_state due =
        setup.options.ends_if_refused ? session_state::closed : session_state::connecting;
    const auto is_refused = [&] {
      return absl::IsPermissionDenied(link.last_refusal());
    };
    expect(scene().wait_until(is_refused, time_to_tell) && link.state() == due, "no refusal");
    if (due == session_state::closed) return;
    const access_rule rule{setup.name, access_level::read, free_prefix};
    scene().value_of(access_control{auditor()}.allow(rule));
    // The refusal of an attempt before the rule may be on its way, and fails the calls that wait.
    const absl::Status first = scene().finish(counter_of(stranger).get()).status();
    expect(first.ok() || absl::IsPermissionDenied(first), "a read ends with " + first.ToString());
    scene().value_of(counter_of(stranger).get());
    expect(link.last_refusal().ok(), "a refusal outlasts its reason");
    const promise<void> closed;
    link.close([closed] { closed.set(absl::OkStatus()); });
    scene().value_of(closed.get_future());
  }

  [[nodiscard]] bool may_read(const audit_client& client, const std::string& name) const {
    return !scene().has_rules() || name.starts_with(free_prefix)
           || (name.starts_with(shared_prefix) && !client.lacks(access_level::read));
  }

  void list_resources(const audit_client& client, prng& rng) const {
    const auto all = scene().value_of(actors::resources_after(*auditor(), "", 0, ""));
    if (all.empty()) return expect(false, "the list of resources is empty");
    const std::string any = all[rng.below(all.size())].name;
    const std::string after = rng.chance(1, 2) ? any : "";
    const std::string prefix = rng.chance(1, 2) ? shared_prefix : "";
    const std::size_t count = rng.below(4);
    std::vector<std::string> due;
    for (const resource_name& each : all) {
      const bool is_wanted = each.name > after && each.name.starts_with(prefix);
      if (is_wanted && may_read(client, each.name) && (count == 0 || due.size() < count))
        due.push_back(each.name);
    }
    invoker& session = client.link();
    std::vector<std::string> got;
    for (const auto& each :
         scene().value_of(actors::resources_after(session, after, count, prefix)))
      got.push_back(each.name);
    expect(
        got == due, "a list has " + absl::StrJoin(got, " ") + ", not " + absl::StrJoin(due, " "));
    expect(
        scene().value_of(actors::resource_exists(session, any)) == may_read(client, any)
            && !scene().value_of(actors::resource_exists(session, any + " not")),
        "exists is wrong about " + any);
  }

  void look_at_holders(const audit_client& client) const {
    wire::Request request;
    request.mutable_status()->set_with_holders(true);
    const std::uint64_t committed = scene().committed().index().value();
    const auto answer = scene().ask(client, scene().leading_server(), request);
    const member_status status = actors::read_status(answer.value_or(wire::Response{}).status());
    expect(
        status.role == "leader" && status.leader == status.name && status.commit >= committed
            && status.commit <= scene().committed().index().value()
            && status.members.size() == scene().size()
            && status.session_list.size() == (scene().has_rules() ? 0 : status.sessions),
        "the status of the leader is wrong");
    for (const std::string& name : {shared("held"), std::string{"secret"}}) {
      const auto labels = scene().value_of(actors::labels_at(client.link(), name, {}));
      const auto shown = std::ranges::find(status.holders, name, &resource_holder::name);
      const bool is_shown = shown != status.holders.end();
      const bool has_labels = is_shown && shown->label == scene().auditor().name()
                              && labels.size() == 1 && labels.front().label == shown->label;
      expect(
          may_read(client, name) ? has_labels : !is_shown && labels.empty(),
          client.name() + " is shown the wrong holder of " + name);
    }
    for (const resource_summary& each : status.summaries)
      expect(may_read(client, each.name), client.name() + " is shown " + each.name);
  }

  std::uint64_t strangers_ = 0;
};

}  // namespace

const subject_maker audit_calls = make_subject<call_audit>;

}  // namespace atomix::sim
