// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/grant_beliefs.hpp"

#include "sim/service/counts/conditional_checks.hpp"

#include "resources/handle/consistency.hpp"
#include "resources/handle/fenced_grant.hpp"

#include "instrumentation/probe.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>
#include <absl/strings/substitute.h>

#include <algorithm>

namespace atomix::sim {
namespace {

/// The timer gives the event loop a head start, and its events are rounded to the grain of time.
constexpr sim_duration time_to_report_loss = 50 * millisecond;

std::function<void()> notice_for(const std::weak_ptr<belief>& weak) {
  return [weak] {
    if (const auto told = weak.lock()) told->was_told = true;
  };
}

}  // namespace

std::shared_ptr<belief> grant_beliefs::add(belief granted) {
  granted.added = now();
  auto kept = std::make_shared<belief>(std::move(granted));
  std::erase_if(beliefs_, [](const auto& each) { return each.expired(); });
  beliefs_.push_back(kept);
  count_case(conditional::believed_grants, !trust_.clocks_trusted);
  check_total(*kept);
  return kept;
}

std::shared_ptr<belief> grant_beliefs::add(belief granted, const fenced_grant& grant) {
  granted.name = absl::StrCat("token ", grant.token().value());
  granted.is_held = [grant] {
    return grant.is_held();
  };
  auto kept = add(std::move(granted));
  grant.on_lost(notice_for(kept));
  return kept;
}

std::shared_ptr<belief> grant_beliefs::add(belief granted, const future<void>& lost) {
  granted.name = granted.terms.item;
  granted.is_held = [lost] {
    return !lost.is_ready();
  };
  auto kept = add(std::move(granted));
  lost.then([tell = notice_for(kept)](const absl::Status&) { tell(); });
  return kept;
}

// A client may hear of a grant late if it was paused, or if a clock jump has ended its session.
void grant_beliefs::check_token(const std::string& client, std::uint64_t token) {
  if (token == last_token_ || (token < last_token_ && is_reliable(client))) {
    const auto said =
        absl::StrCat(resource_, " was granted with token ", token, " after token ", last_token_);
    findings_.add("fencing token", said, client);
  }
  last_token_ = std::max(last_token_, token);
}

std::vector<std::shared_ptr<belief>> grant_beliefs::accountable() {
  std::vector<std::shared_ptr<belief>> all;
  if (!trust_.clocks_trusted) return all;
  for (const auto& weak : beliefs_) {
    const auto one = weak.lock();
    const auto concerns_it = [&one](const revocation& r) {
      return r.ended > one->terms.asked
             && (r.revoked_as.empty() || r.revoked_as == one->terms.revoked_as);
    };
    if (one != nullptr && std::ranges::none_of(revocations_, concerns_it)) all.push_back(one);
  }
  return all;
}

// Checks that the held grants fit the total of `newest`. The last of them was made after `newest`
// was asked for, while the others were held.
void grant_beliefs::check_total(const belief& newest) {
  std::uint64_t sum = 0;
  bool has_newest = false;
  std::vector<std::string> holders;
  for (const auto& each : accountable()) {
    if (each->terms.item != newest.terms.item || !each->is_held()) continue;
    has_newest = has_newest || each.get() == &newest;
    sum += each->terms.amount;
    holders.push_back(absl::StrCat(each->client, " (", each->name, ")"));
  }
  if (!has_newest || holders.size() < 2 || sum <= newest.terms.total) return;
  findings_.add(
      "believed grants",
      absl::Substitute(
          "$0: $1 believe at the same time in grants that exclude each other",
          resource_,
          absl::StrJoin(holders, " and ")),
      newest.client);
}

void grant_beliefs::check_items(
    const std::vector<std::string>& items, call_moment asked, const std::string& reader) {
  for (const auto& each : accountable()) {
    if (each->added > asked || std::ranges::contains(items, each->terms.item)) continue;
    if (!each->is_held()) continue;
    findings_.add(
        "believed grants",
        absl::StrCat(
            resource_, ": ", reader, " saw that ", each->name, " has ended, but it is believed"),
        each->client);
  }
}

void grant_beliefs::on_stall(
    const std::string& client, process_id who, sim_duration session_timeout) {
  for (const auto& weak : std::vector{beliefs_}) {
    const auto one = weak.lock();
    if (one == nullptr || one->client != client || !one->is_held()) continue;
    const sim_duration lifetime = one->terms.lifetime == 0 ? session_timeout : one->terms.lifetime;
    await_notice(weak, who, findings_.where().now(), lifetime + time_to_report_loss);
  }
}

// Waits for the notice of a loss. It does not call `is_held`, which would make the loss known
// without the timer.
void grant_beliefs::await_notice(
    const std::weak_ptr<belief>& of, process_id who, sim_time since, sim_duration wait) {
  world& w = findings_.where();
  w.after(wait, process_id{}, [=, this, &w, awake = w.time_awake(who)] {
    const auto one = of.lock();
    const bool has_lasted = w.is_stalled(who) && w.stalled_since(who) <= since;
    if (one == nullptr || !has_lasted || one->is_leaving()) return;
    if (one->was_told && !one->is_held()) return sometimes(probe::stalled_holder_told);
    // A pause stops the timer too.
    if (w.time_awake(who) < awake + wait) return await_notice(of, who, since, time_to_report_loss);
    findings_.add(
        "losses are reported",
        absl::Substitute(
            "$0: the event loop has stalled since $1, and $2$3",
            resource_,
            show_time(since),
            one->name,
            one->was_told ? " is still believed" : " was not reported as lost"),
        one->client);
  });
}

// A call with an unknown outcome may take effect at any later time.
grant_beliefs::call_end grant_beliefs::begin_revocation(std::string revoked_as) {
  revocations_.push_back({std::move(revoked_as)});
  return [this, place = revocations_.size() - 1](const absl::Status& how) {
    if (certainty_of(how) != certainty::unknown) revocations_[place].ended = how.ok() ? now() : 0;
  };
}

grant_beliefs::call_end grant_beliefs::begin_change_of_total(std::uint64_t total) {
  totals_.push_back({total});
  return [this, place = totals_.size() - 1, began = now()](const absl::Status& how) {
    if (certainty_of(how) == certainty::not_done) totals_[place].replaced = 0;
    if (!how.ok()) return;
    const call_moment ended = totals_[place].ended = now();
    for (change_of_total& each : totals_)
      if (each.ended < began) each.replaced = std::min(each.replaced, ended);
  };
}

std::uint64_t grant_beliefs::largest_total_since(call_moment moment) const {
  std::uint64_t largest = 0;
  for (const change_of_total& each : totals_)
    if (each.replaced > moment) largest = std::max(largest, each.total);
  return largest;
}

}  // namespace atomix::sim
