// SPDX-License-Identifier: Apache-2.0
#include "tests/sim/drills/drill.hpp"

#include "actors/base/status_reply.hpp"
#include "sim/run/callback_check.hpp"
#include "sim/run/invariant_check.hpp"

#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>

#include <iterator>
#include <utility>

namespace atomix::sim {
namespace {

struct pace {
  sim_duration grain;  // time passes in steps of so much
  sim_duration step;   // what a step of an actor takes, about
};

/// One for each seed, from the range that campaigns draw.
constexpr pace paces[] = {{1, 0}, {1, 40 * microsecond}, {800 * microsecond, 0}};

/// The operator's context needs the cluster of a run. That one is never started.
cluster_options idle_cluster() {
  cluster_options options;
  options.replicas = 1;
  options.clients = 0;
  return options;
}

}  // namespace

using ::testing::AssertionFailure;
using ::testing::AssertionResult;
using ::testing::AssertionSuccess;

std::uint64_t count_drill_seeds() {
  return std::size(paces);
}

AssertionResult is_ok(const absl::Status& got) {
  if (got.ok()) return AssertionSuccess();
  return AssertionFailure() << "it ends with " << got;
}

AssertionResult is_error(const absl::Status& got, absl::StatusCode code, std::string_view words) {
  if (got.code() == code && contains(std::string{got.message()}, words)) return AssertionSuccess();
  return AssertionFailure() << "it ends with " << got << ", not with " << code << ": " << words;
}

AssertionResult contains(std::string_view text, std::string_view words) {
  if (text.contains(words)) return AssertionSuccess();
  return AssertionFailure() << '"' << text << "\" lacks \"" << words << '"';
}

struct drill_world::world_parts {
  explicit world_parts(std::uint64_t seed) : where(seed) {}

  world where;
  findings found{where};
  invariant_check invariants{found};
  callback_check callbacks{found};
  network wires{where, found};
  cluster idle{where, wires, found, idle_cluster()};
  cluster_faults faults{where, wires, idle};
  operator_context context{{where, wires, idle, faults, found}};
};

drill_world::drill_world(std::uint64_t seed) : parts_(std::make_unique<world_parts>(seed)) {
  const pace chosen = paces[seed % std::size(paces)];
  parts_->where.set_grain(chosen.grain);
  parts_->where.set_step_time(chosen.step);
  parts_->where.set_visit_time(chosen.step / 5);
}

drill_world::~drill_world() {
  for (const violation& v : parts_->found.all())
    ADD_FAILURE() << show_time(v.at) << " " << v.where << ": " << v.property << ": " << v.sentence;
}

operator_context& drill_world::context_of_world() const {
  return parts_->context;
}

drill::drill() : drill_world(GetParam()), side_cluster(context_of_world()) {}

drill::drill(std::size_t size, const adjustment& adjust) : drill() {
  EXPECT_TRUE(found(size, adjust));
}

void drill::SetUp() {
  ASSERT_FALSE(has_failed());
}

std::unique_ptr<disk> drill::disk_of_format_1(const actors::replica_setup& setup) const {
  raft::log_options log;
  log.directory = data_directory;
  log.cluster = setup.cluster;
  log.node = setup.name;
  log.fresh_uuid = context().new_uuid();
  log.fresh_format = 1;
  log.segment_bytes = setup.segment_bytes;
  for (const actors::member& m : setup.members)
    log.members.push_back(m.name);
  auto media = context().new_disk();
  cluster_age{}.leave_on(*media, log, {});
  return media;
}

std::unique_ptr<actors::member_connection> drill::dial() const {
  return std::make_unique<actors::member_connection>(
      *context().actor_world().network, leader().setup().listen);
}

absl::StatusOr<wire::Response> drill::ask(const wire::Request& request) const {
  return ask(*dial(), request);
}

absl::StatusOr<outcome> drill::call(
    invoker& session, const resource_name& resource, std::string operation, bool is_query) const {
  const promise<outcome> reply;
  const auto done = [reply](const absl::StatusOr<outcome>& given) {
    reply.set(given);
  };
  if (is_query) {
    session.query(resource, std::move(operation), consistency::atomic, done);
  } else {
    session.command(resource, std::move(operation), done);
  }
  return finish(reply.get_future());
}

member_status drill::status(const status_scope& scope) const {
  wire::Request request;
  request.mutable_status()->set_with_holders(scope.with_holders);
  const absl::StatusOr<wire::Response> answer = ask(request);
  EXPECT_TRUE(is_ok(answer.status())) << "a request for the status";
  return answer.ok() ? actors::read_status(answer->status()) : member_status{};
}

wire::SnapshotPart drill::ask_for_snapshot() const {
  wire::Request request;
  request.mutable_snapshot()->set_client(1);
  request.mutable_snapshot()->set_bytes_max(1U << 20U);
  request.mutable_snapshot()->set_at_least(status().commit);
  return ask(request).value_or(wire::Response{}).snapshot();
}

AssertionResult drill::logs(const extra_server& server, const std::string& words) const {
  if (wait_until([&] { return absl::StrContains(server.log(), words); })) return AssertionSuccess();
  return AssertionFailure() << server.setup().name << " does not log \"" << words << "\", but:\n"
                            << server.log();
}

AssertionResult drill::is_healthy() const {
  const actors::cluster_health health = context().health_of(addresses());
  std::string said = actors::verdict_sentences(health);
  for (const actors::health_finding& problem : health.problems)
    absl::StrAppend(&said, " ", problem.sentence);
  return contains(
      said, absl::StrCat("Healthy. The cluster survives ", (addresses().size() - 1) / 2, " more"));
}

AssertionResult drill::has_problem(
    const std::vector<net::address>& servers,
    const std::string& problem,
    const std::string& words) const {
  const actors::cluster_health health = context().health_of(servers, actors::stuck_after);
  const bool lacks_leader = std::ranges::contains(
      health.problems, actors::health_issue::no_leader, &actors::health_finding::issue);
  AssertionResult verdict = contains(
      actors::verdict_sentences(health),
      lacks_leader ? "Not healthy. No leader answers" : "Not healthy. The cluster survives 0");
  if (!verdict) return verdict;
  std::string others;
  for (const actors::health_finding& f : health.problems) {
    const std::string name = std::string{actors::name_of_issue(f.issue)} + " " + f.member;
    if (name == problem) return contains(f.sentence, words);
    absl::StrAppend(&others, " \"", name, "\"");
  }
  return AssertionFailure() << "\"" << problem << "\" is not among the problems:" << others;
}

}  // namespace atomix::sim
