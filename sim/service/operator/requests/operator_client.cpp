// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/requests/operator_client.hpp"

#include "sim/service/cluster/score_machines.hpp"
#include "sim/service/cluster/tiny_machines.hpp"
#include "sim/service/history/needed_features.hpp"
#include "sim/world/engine/random_delay.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <string>
#include <utility>

namespace atomix::sim {
namespace {

// Together with one call of the script, this fits the smallest connection limits that runs draw.
constexpr std::uint64_t writes_at_once = 6;

}  // namespace

operator_client::operator_client(operator_context& context)
    : context_(context), rng_(context.world.rng_for("operator's client")) {
  const cluster_options& options = context_.cluster.options();
  if (options.container_entries != 0 || options.tiny_limits != 0 || has_scores())
    later(0, [this] { start(); });
}

void operator_client::start() {
  const cluster_options& drawn = context_.cluster.options();
  actors::session_options options;
  options.servers = context_.cluster.addresses();
  options.cluster = cluster_name;
  session_ = actors::start_session(context_.system(), context_.actor_world(), options);
  script_ = rng_.below(1'000);
  // A client must not have more calls under way than its session keeps replies.
  const bool has_room = drawn.sessions.replies_max > writes_at_once;
  if (drawn.container_entries != 0 && has_room) write_containers();
  if (drawn.tiny_limits != 0) begin_script();
  // In half of the runs, no call needs a later version.
  if (has_scores()) call_scores(rng_.chance(1, 2) ? 2 : rng_.between(3, 5));
}

void operator_client::later(sim_duration wait, std::function<void()> act) {
  context_.world.after(wait, process_id{}, [this, act = std::move(act)] {
    if (context_.faults.is_healed()) return session_.reset();
    act();
  });
}

void operator_client::send(const resource_name& resource, raw_call call, completion done) {
  if (const cluster& c = context_.cluster; c.options().has_upgrade()) {
    context_.note_need(
        features_needed_by(c.machines(), resource.type, call.is_query, call.operation));
  }
  // The calls that are open when the run ends fail after this object is gone.
  completion guarded = [life = std::weak_ptr{is_alive_},
                        done = std::move(done)](absl::StatusOr<outcome> reply) {
    if (!life.expired()) done(std::move(reply));
  };
  if (!call.is_query)
    return session_->command(resource, std::move(call.operation), std::move(guarded));
  session_->query(resource, std::move(call.operation), consistency::atomic, std::move(guarded));
}

/// Writes in bursts, so that a snapshot that one batch has made due overlaps the next batch.
void operator_client::write_containers() {
  const auto on_reply = [this](const absl::StatusOr<outcome>& reply) {
    if (--open_writes_ != 0) return;
    const bool goes_on = reply.ok() && rng_.chance(3, 4);
    const sim_duration mean = (goes_on ? 4 : 600) * millisecond;
    later(draw_exponential(rng_, mean), [this] { write_containers(); });
  };
  open_writes_ = writes_at_once;
  for (std::uint64_t i = 0; i < writes_at_once; ++i) {
    raw_call call = container_write(rng_, context_.cluster.options().container_entries);
    const std::string type{call.type};
    send({"large " + type, type}, std::move(call), on_reply);
  }
}

bool operator_client::has_scores() const {
  const cluster& c = context_.cluster;
  return c.options().older_types != 0 && c.machines().knows(score_type);
}

/// Makes the first `kinds` calls of `score_call`; the checks of replicas' states cover them. While
/// members run the older version, some calls go to types that a log of format 1 lacks.
void operator_client::call_scores(std::uint64_t kinds) {
  const auto which = static_cast<score_call>(rng_.chance(2, 3) ? 0 : rng_.below(kinds));
  const auto number = static_cast<std::int64_t>(rng_.below(24)) - 4;
  raw_call call{score_type, score_operation(which, number), is_score_query(which)};
  if (rng_.chance(1, 40)) call = {score_type, {}};
  const cluster& c = context_.cluster;
  if (c.options().format_1 != 0 && c.is_old(0) && rng_.chance(1, 2))
    call = container_write(rng_, 8);
  const std::string type{call.type};
  const resource_name resource{absl::StrCat(type, " ", rng_.below(2)), type};
  send(resource, std::move(call), [this, kinds](const absl::StatusOr<outcome>&) {
    later(draw_exponential(rng_, 150 * millisecond), [this, kinds] { call_scores(kinds); });
  });
}

void operator_client::begin_script() {
  ++script_;
  indexes_.clear();
  script_session_ = session_->id();
  if (script_session_.is_none()) return later(100 * millisecond, [this] { begin_script(); });
  continue_script();
}

void operator_client::continue_script() {
  const std::vector<raw_call> calls = limit_script(script_, indexes_);
  if (indexes_.size() == calls.size()) return begin_script();
  const raw_call& call = calls[indexes_.size()];
  send(
      {absl::StrCat("limits ", script_), tiny_type_of(call.type)},
      call,
      [this, call](const absl::StatusOr<outcome>& reply) { check_reply(call, reply); });
}

void operator_client::check_reply(const raw_call& call, const absl::StatusOr<outcome>& reply) {
  if (session_ == nullptr) return;
  const sim_duration wait = draw_exponential(rng_, 100 * millisecond);
  const bool has_ended =
      session_->id() != script_session_ || session_->state() == session_state::expired;
  const absl::StatusCode code = reply.status().code();
  const bool is_answer = code == absl::StatusCode::kOk || code == call.expected
                         || code == absl::StatusCode::kResourceExhausted;
  if (has_ended || !is_answer) return later(wait, [this] { begin_script(); });
  indexes_.push_back(reply.ok() ? reply->index : index_t{});
  if (code == call.expected) return later(wait, [this] { continue_script(); });
  context_.report(
      "limits of resources",
      absl::Substitute(
          "call $0 of the script for a $1 ends with $2, not with $3",
          indexes_.size(),
          tiny_type_of(call.type),
          absl::StatusCodeToString(code),
          absl::StatusCodeToString(call.expected)));
}

}  // namespace atomix::sim
