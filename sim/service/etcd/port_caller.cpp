// SPDX-License-Identifier: Apache-2.0
#include "sim/service/etcd/port_caller.hpp"

#include "sim/service/counts/conditional_checks.hpp"

#include <absl/strings/numbers.h>
#include <absl/strings/str_format.h>

namespace atomix::simulated_etcd {
namespace {

constexpr const char* revision_notes = "revisions of etcd's port";

bool has_cause_in_store(const absl::Status& how, const open_call& c) {
  return c.exchanges != nullptr && std::ranges::any_of(*c.exchanges, [&how](const auto& each) {
           return each->reply && !each->reply->ok() && etcd_error_for(each->reply->status()) == how;
         });
}

bool has_run_out_of_time(const absl::Status& how, const open_call& c) {
  if (how == absl::UnavailableError("etcdserver: request timed out"))
    return c.duration_ms() >= simulated_port::answer_ms_max;
  const auto limit_ms = c.terms().timeout_ms;
  return absl::IsDeadlineExceeded(how) && limit_ms && c.duration_ms() >= *limit_ms;
}

}  // namespace

kv::Header header_at(std::int64_t revision) {
  kv::Header header;
  header.set_revision(revision);
  return header;
}

api::Done done_at(std::int64_t revision) {
  api::Done done;
  *done.mutable_header() = header_at(revision);
  return done;
}

port_caller::port_caller(
    const sim::program_parts& client,
    sim::client_holdings& holdings,
    std::shared_ptr<port_cluster> cluster,
    request_observer observer,
    on_end done)
    : port_(client, std::move(cluster), std::move(observer)),
      holdings_(holdings),
      name_(client.client),
      number_(client.number),
      done_(std::move(done)) {}

void port_caller::end(const absl::Status& how) {
  if (--open_ends_ == 0) done_(how);
}

void port_caller::note_revision(std::int64_t revision) {
  told_ = std::max(told_, revision);
  holdings_.notes_of(revision_notes).insert(absl::StrFormat("%020d", revision));
}

std::int64_t port_caller::revision_told_to_anybody() const {
  const sim::client_notes& all = holdings_.notes_of(revision_notes);
  std::int64_t highest = 0;
  return !all.empty() && absl::SimpleAtoi(*all.rbegin(), &highest) ? highest : 0;
}

sim::store_draws port_caller::draws(std::int64_t lease) {
  return {rng_, {told_, absl::StrCat(name_, " ", port_.now() / sim::millisecond), lease}};
}

call_terms port_caller::terms_for(const expected_end& wanted) {
  call_terms terms = wanted.terms ? *wanted.terms : port_.draw_terms();
  terms.has_one_step = wanted.has_one_step;
  return terms;
}

bool port_caller::is_relayed(
    const store_exchange& e, const relayed_operation& wanted, const open_call& c) {
  if (e.operation != wanted.operation || e.level.has_value() != wanted.level.has_value())
    return false;
  return e.level.value_or(consistency::atomic) == consistency::atomic
         || (wanted.level == consistency::local && c.is_late());
}

void port_caller::check_fallback(bool is_serializable, const open_call& c) const {
  if (!is_serializable || c.duration_ms() <= port_cluster::election_timeout_ms) return;
  const auto is_local = [](const auto& each) {
    return each->level == consistency::local;
  };
  port_.require(
      std::ranges::any_of(*c.exchanges, is_local), "a serializable read waits for a leader");
}

simulated_port::on_end port_caller::on_error(const expected_end& wanted) {
  return [this, wanted](const absl::Status& how, const open_call& c) {
    if (how.ok()) return;
    check_end(how, c, wanted);
    end(how);
  };
}

void port_caller::check_end(
    const absl::Status& how, const open_call& c, const expected_end& wanted) const {
  const absl::Status no_leader = absl::UnavailableError("etcdserver: no leader");
  absl::Status refusal = wanted.refusal;
  if (c.terms().requires_leader && !c.at_start.has_leader) refusal = no_leader;
  if (wanted.finds_old_passwords) {
    const bool has_waited =
        how != no_leader && port_.cluster().has_confirmed_passwords_since(c.at_start);
    sim::count_case(sim::conditional::old_passwords, has_waited);
    if (!has_waited) refusal = no_leader;
  }
  if (has_run_out_of_time(how, c)) {
    for (const auto& each : c.exchanges == nullptr ? store_exchanges{} : *c.exchanges) {
      if (each->is_withdrawn && each == c.exchanges->front())
        port_.require(each->is_withdrawn(), "a write outlives its call");
    }
  } else if (!refusal.ok()) {
    port_.require(
        refusal.message().empty() ? how.code() == refusal.code() : how == refusal,
        absl::StrCat("a call has ended with ", how.ToString(), ", not with ", refusal.ToString()));
  } else {
    port_.require(
        how.ok() || has_cause_in_store(how, c) || (wanted.explains && wanted.explains(how, c)),
        "a call has failed without a cause, or in other words than etcd's: " + how.ToString());
  }
}

}  // namespace atomix::simulated_etcd
