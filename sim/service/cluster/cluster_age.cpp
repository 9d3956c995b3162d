// SPDX-License-Identifier: Apache-2.0
#include "sim/service/cluster/cluster_age.hpp"

#include "actors/rules/peer_hello.hpp"

#include "raft/base/check.hpp"
#include "raft/core/configuration.hpp"

#include <algorithm>
#include <utility>

namespace atomix::sim {
namespace {

/// Returns a number of 1 to `bits` bits. All lengths are equally likely.
std::uint64_t of_any_length(prng& rng, std::uint64_t bits) {
  const std::uint64_t length = rng.between(1, bits);
  return (rng.next() | (1ULL << 63U)) >> (64 - length);
}

}  // namespace

std::set<std::string> newest_features() {
  return {
      actors::feature_of_type("multimap"),
      actors::feature_of_version("multimap", 1),
      actors::feature_of_version("tasks", 1),
      actors::feature_of_version("tasks", 2),
      actors::feature_of_version("queue", 1),
      actors::feature_of_version("lock", 1),
      actors::feature_deletion_notices,
      actors::feature_protected_grants,
      actors::feature_keep_alives,
      actors::feature_snapshots};
}

cluster_age cluster_age::draw(prng rng) {
  if (!rng.chance(1, 4)) return {};
  const std::uint64_t term = of_any_length(rng, 47);
  return {term, of_any_length(rng, 41)};
}

raft::configuration cluster_age::first_configuration(
    const std::vector<founder>& founders,
    const resources::machine_registry& machines,
    const resources::session_limits& limits) {
  raft::configuration first;
  first.cluster = "00000000-0000-4000-8000-000000000000";
  first.limits = limits.by_name();
  first.features = actors::logged_features(actors::features_of(machines));
  for (const founder& f : founders) {
    first.voters.insert(f.number);
    first.members[f.number] = f.facts;
  }
  return first;
}

void cluster_age::leave_on(
    disk& media, const raft::log_options& log, const raft::configuration& first) const {
  raft::opened_log nothing;
  const auto opened = raft::log::open(media, log, nothing);
  ATOMIX_CHECK(opened.ok(), "a log can be set up on a new disk");
  raft::save_batch batch;
  batch.state_changed = true;
  batch.state.term = term_t{std::max<std::uint64_t>(term, 1)};
  const auto add = [&batch](
                       term_t in, raft::entry_kind kind, std::uint64_t time, std::string data) {
    const index_t next{batch.entries.size() + 1};
    batch.entries.push_back({{in, next}, kind, log_time{time}, shared_bytes{std::move(data)}});
  };
  if (log.fresh_format > 1) add(term_t{1}, raft::entry_kind::configuration, 0, raft::encode(first));
  if (term != 0) add(batch.state.term, raft::entry_kind::term_start, time_ms, {});
  if (batch.entries.empty()) return;
  ATOMIX_CHECK((*opened)->append({batch}).ok(), "a new disk can be written to");
  media.complete_syncs();
}

}  // namespace atomix::sim
