// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/access/store_tenant.hpp"

#include "sim/service/cluster/server_programs.hpp"
#include "sim/service/resources/store/raw_store_calls.hpp"

#include <absl/strings/str_cat.h>

#include <utility>

namespace atomix::sim {
namespace {

actors::session_options options_of_port(const cluster& servers, prng& rng) {
  actors::session_options options = client_options_for(servers);
  options.calls_for_others = true;
  options.keeps_local_reads_at_member = true;
  if (rng.chance(1, 2)) options.read_from = options.servers[rng.below(servers.replicas())];
  return options;
}

}  // namespace

store_tenant::store_tenant(
    operator_context& context,
    const std::string& principal,
    std::shared_ptr<observed_session> own,
    std::size_t client)
    : home_(principal.substr(0, 1) + "/"),
      rng_(context.world.rng_for("store of tenant " + principal)),
      own_(std::move(own)),
      member_(
          context,
          options_of_port(context.cluster, rng_),
          "",
          context.cluster.host_of_client(client)),
      by_member_(
          std::make_shared<observed_session>(
              context, member_.shared_session(), std::vector<std::string>{}, principal)) {
  member_.show(certificate_for(context.cluster.setup_for(context.cluster.members().front())));
}

void store_tenant::act() {
  constexpr std::size_t under_way_max = 4;
  const std::shared_ptr<observed_session>& by = rng_.chance(1, 2) ? own_ : by_member_;
  if (state_->under_way == under_way_max || by->is_opening()) return;
  ++state_->under_way;
  const store_draws::terms near{state_->revision, absl::StrCat(home_, ++values_), 0, home_};
  send_drawn_operation({by, shared_store}, rng_, near, [state = state_](const auto& revision) {
    --state->under_way;
    state->revision = revision.value_or(state->revision);
  });
}

void store_tenant::follow() {
  const atomix::store<> keys{own_, shared_store};
  watch_ = keys.watch(key_range::prefix(home_), [](const auto&) {});
  mirror_ = keys.mirror(key_range::prefix(home_));
}

bool store_tenant::follows() const {
  if (!watch_.ended().is_ready()) return true;
  const absl::Status how = mirror_ ? mirror_->range().status() : absl::CancelledError();
  return how.ok() || absl::IsUnavailable(how);
}

}  // namespace atomix::sim
