// SPDX-License-Identifier: Apache-2.0
#include "sim/service/etcd/lock_calls.hpp"

#include "sim/service/resources/call_text.hpp"

#include <absl/strings/str_format.h>

namespace atomix::simulated_etcd {
namespace {

constexpr const char* election_name = "0election";

std::string key_in_line(const std::string& name, std::int64_t lease) {
  return absl::StrFormat("%s/%s%x", name, lease < 0 ? "-" : "", lease < 0 ? -lease : lease);
}

// Returns the entry at that revision; an empty one if there is none.
kv::Entry entry_at(const sim::specified_keys& keys, std::int64_t revision, const std::string& key) {
  const auto& entries = keys.at(revision).entries;
  return entries.contains(key) ? entries.at(key) : kv::Entry{};
}

kv::Entry winner_at(
    const sim::specified_keys& keys, std::int64_t revision, const std::string& name) {
  kv::Entry first;
  for (const auto& [key, entry] : keys.at(revision).entries) {
    const bool is_older = first.key().empty() || entry.create_revision() < first.create_revision();
    if (key.starts_with(name + "/") && is_older) first = entry;
  }
  return first;
}

std::string unless(bool holds, const std::string& otherwise) {
  return holds ? "" : otherwise;
}

sim::fault_finder is_leader_at(std::int64_t revision, const kv::Entry& reported) {
  return [=](const sim::specified_keys& keys) {
    const std::string due = sim::as_text(winner_at(keys, revision, election_name));
    return unless(
        sim::as_text(reported) == due,
        absl::StrCat(
            "the leader at revision ", revision, " is ", due, ", not ", sim::as_text(reported)));
  };
}

// Claims that no other leader and no other value came between the two revisions.
sim::fault_finder has_same_leader(std::int64_t first, std::int64_t end) {
  return [=](const sim::specified_keys& keys) {
    const std::int64_t since = winner_at(keys, first, election_name).mod_revision();
    for (auto r = keys.revisions.upper_bound(first); r != keys.revisions.lower_bound(end); ++r) {
      const std::int64_t then = winner_at(keys, r->first, election_name).mod_revision();
      if (then != 0 && then != since)
        return absl::StrCat("an observer missed the leader of revision ", r->first);
    }
    return std::string{};
  };
}

// Returns the reply to the last transaction that a caller has sent as a command.
std::optional<kv::TxnResult> last_txn_result(const store_exchanges& sent) {
  for (auto each = sent.rbegin(); each != sent.rend(); ++each) {
    if ((*each)->is_for_caller && !(*each)->level && (*each)->as<kv::Txn>())
      return (*each)->answer<kv::TxnResult>();
  }
  return std::nullopt;
}

// Whether a query is open that reads keys, or waits for one key other than these two.
bool awaits_other_reply(
    const store_exchanges& sent, const std::string& one, const std::string& other) {
  return std::ranges::any_of(sent, [&](const auto& each) {
    if (each->reply || !each->level || !each->is_for_caller) return false;
    const auto wait = each->template as<kv::Changes>();
    if (!wait) return each->template as<kv::Txn>().has_value();
    return wait->range_end().empty() && wait->key() != one && wait->key() != other;
  });
}

}  // namespace

// Without a lease of the caller, the key stays for a minute if its holder goes.
void lock_calls::lock() {
  contender c;
  c.own.set_name(rng_.chance(1, 16) ? "0lock of " + caller_.name() : "0lock");
  c.has_key_for_lease = c.own.name() == "0lock";
  c.is_candidate = !c.has_key_for_lease && rng_.chance(1, 2);
  if (!c.has_key_for_lease) return contend(c);
  leases_.with_lease([this, c] {
    contender leased = c;
    leased.own.set_lease(leases_.own());
    contend(leased);
  });
}

void lock_calls::campaign() {
  if ((observed_.stream == nullptr || observed_.stream->has_ended()) && rng_.chance(1, 2))
    observe();
  if (rng_.chance(1, 6)) return read_leader();
  leases_.with_lease([this] {
    contender c{{}, absl::StrCat(caller_.name(), " ", rng_.below(100)), true};
    c.own.set_name(election_name);
    c.own.set_lease(leases_.own());
    contend(c);
  });
}

void lock_calls::contend(const contender& c) {
  const auto explains = [this](const absl::Status& how, const open_call& call) {
    const bool has_expired = std::ranges::any_of(*call.exchanges, [](const auto& each) {
      return each->reply && absl::IsNotFound(each->reply->status());
    });
    if (has_expired) leases_.forget_own();
    const bool has_lost_key = std::ranges::any_of(*call.exchanges, [](const auto& each) {
      const auto result = each->template answer<kv::TxnResult>();
      return each->level == consistency::atomic && result && !result->succeeded();
    });
    return has_lost_key && how == absl::UnknownError("mutex: session is expired");
  };
  const auto win = [this, c](const api::LeaderKey& own, std::int64_t revision) {
    port_.require(
        own.name() == c.own.name() && (c.own.lease() == 0 || own.lease() == c.own.lease()),
        "a leader has another name or lease");
    hold({own, c.value, c.is_candidate, c.has_key_for_lease, revision});
  };
  api::CampaignRequest request;
  request.set_name(c.own.name());
  request.set_lease(c.own.lease());
  request.set_value(c.value);
  api::LockRequest plain;
  plain.set_name(c.own.name());
  plain.set_lease(c.own.lease());
  const auto on_lock = [c, win](const api::LockResponse& won, const open_call&) {
    api::LeaderKey own = c.own;
    own.set_key(won.key());
    win(own, won.header().revision());
  };
  const auto on_lead = [win](const api::CampaignResponse& won, const open_call&) {
    win(won.leader(), won.header().revision());
  };
  const auto waiting =
      c.is_candidate
          ? caller_.ask<api::CampaignResponse>(
                rpcs::campaign, request, on_lead, {.explains = explains})
          : caller_.ask<api::LockResponse>(rpcs::lock, plain, on_lock, {.explains = explains});
  port_.after(
      rng_.between(1, 1'500) * sim::millisecond, [this, c, waiting] { give_up(c, waiting); });
}

// A call whose key is the first in line must win. Some others are repeated before they are
// cancelled.
void lock_calls::give_up(const contender& c, const simulated_port::call& waiting) {
  if (waiting->has_ended()) return;
  const std::string key = key_in_line(c.own.name(), c.own.lease());
  const auto leave = [this, c, waiting, key](std::int64_t stuck_at) {
    if (waiting->has_ended()) return;
    port_.require(stuck_at == 0, key + " is the first in line, and still waits");
    const bool repeats = c.own.lease() != 0 && rng_.chance(1, 4);
    if (repeats) contend(c);
    port_.cancel(waiting);
    if (!repeats) check_leaving(key, waiting->exchanges);
  };
  kv::Txn query;
  kv::Range& line = *query.add_success()->mutable_request_range();
  line.set_key(c.own.name() + "/");
  line.set_range_end(c.own.name() + "0");
  line.set_sort_target(kv::Range::CREATE);
  const auto decide = [=, this](const absl::StatusOr<kv::TxnResult>& result) {
    const kv::RangeResult all =
        result.ok() ? result->responses(0).response_range() : kv::RangeResult{};
    if (all.kvs().empty() || all.kvs(0).key() != key) return leave(0);
    // The call watches its own key too. That reply shows nothing while another one may be lost.
    const auto is_for_its_turn = [waiting, key](const kv::Changes& asked) {
      return asked.range_end().empty()
             && !awaits_other_reply(*waiting->exchanges, asked.key(), key);
    };
    await({[waiting] { return waiting->has_ended(); }, is_for_its_turn, leave});
  };
  if (rng_.chance(1, 4)) return leave(0);
  port_.cluster().store().query<kv::TxnResult>(
      query, consistency::atomic, caller_.while_alive(decide));
}

// The key that a cancelled call has made is removed, also if the reply to its put comes later.
void lock_calls::check_leaving(
    const std::string& key, const std::shared_ptr<const store_exchanges>& sent) {
  const auto is_open = [](const auto& each) {
    return !each->level && !each->reply;
  };
  if (std::ranges::any_of(*sent, is_open))
    return port_.after(50 * sim::millisecond, [=, this] { check_leaving(key, sent); });
  const auto entered = last_txn_result(*sent);
  const auto removal = std::ranges::find_if(sent->rbegin(), sent->rend(), [](const auto& each) {
    return !each->level && !each->is_for_caller;
  });
  if (!entered || entered->responses(0).response_put().has_prev_kv()) return caller_.succeed();
  port_.require(removal != sent->rend(), "a cancelled call stays in line");
  const auto left = removal == sent->rend() ? std::nullopt : (*removal)->answer<kv::TxnResult>();
  if (left && left->header().revision() >= entered->header().revision()) {
    port_.claim([key, put = entered->header().revision(), at = left->header().revision()](
                    const auto& keys) {
      return unless(
          entry_at(keys, at, key).mod_revision() != put, key + " stays in line after its call");
    });
  }
  caller_.succeed();
}

// Time alone shows nothing, because the session may be waiting for a frame that was lost.
void lock_calls::await(awaited what) {
  constexpr std::size_t exchanges_max = 400;
  if (what.sent == nullptr) what.sent = port_.cluster().record();
  if (what.is_done() || what.sent->size() > exchanges_max) return what.then(0);
  const auto has_seen_all = [its = what.is_its_query](const auto& each) {
    const auto query = each->is_for_caller ? each->template as<kv::Changes>() : std::nullopt;
    const auto seen = query && query->waits() && its(*query) ? each->template answer<kv::Changed>()
                                                             : std::nullopt;
    return seen && seen->events().empty() && seen->from() > seen->revision();
  };
  const auto next = [this, what, has_seen_all](const absl::StatusOr<kv::Usage>& now) {
    if (!now.ok() || what.is_done()) return what.then(0);
    if (what.idle_rounds == 10 || std::ranges::any_of(*what.sent, has_seen_all))
      return what.then(now->revision());
    awaited again = what;
    again.idle_rounds = port_.cluster().open_exchanges() == 0 ? what.idle_rounds + 1 : 0;
    port_.after(40 * sim::millisecond, [this, again] { await(again); });
  };
  port_.after(20 * sim::millisecond, [this, what, next] {
    if (what.is_done()) return what.then(0);
    port_.cluster().store().query<kv::Usage>(
        kv::GetUsage{}, consistency::atomic, caller_.while_alive(next));
  });
}

void lock_calls::hold(const contender& c) {
  port_.claim([c](const sim::specified_keys& keys) {
    const kv::Entry first = winner_at(keys, c.won_at, c.own.name());
    const bool is_own = first.key() == c.own.key() && first.value() == c.value && first.lease() != 0
                        && first.key() == key_in_line(c.own.name(), first.lease())
                        && (c.own.lease() == 0 || first.lease() == c.own.lease())
                        && (!c.is_candidate || first.create_revision() == c.own.rev());
    return unless(
        is_own,
        absl::StrCat(
            sim::as_text(c.own), " has won, but the first in line is ", sim::as_text(first)));
  });
  const auto go_on = [this, c](std::int64_t stuck_at) {
    const auto has_lost = [c, stuck_at](const sim::specified_keys& keys) {
      return unless(
          entry_at(keys, stuck_at, c.own.key()).key().empty(),
          "an observer is not told of the leader");
    };
    if (stuck_at != 0) port_.claim(has_lost);
    port_.after(rng_.below(700) * sim::millisecond, [this, c] {
      const bool proclaims = c.is_candidate && rng_.chance(2, 3);
      proclaims ? proclaim(c) : release(c);
    });
  };
  const auto is_observed = [this, c] {
    return c.own.name() != election_name || observed_.stream == nullptr
           || observed_.stream->has_ended() || observed_.leader_since >= c.own.rev();
  };
  await({is_observed, [](const kv::Changes& asked) { return !asked.range_end().empty(); }, go_on});
}

// A proclamation with the revision of an earlier leadership must change nothing.
void lock_calls::proclaim(const contender& c) {
  api::ProclaimRequest request;
  *request.mutable_leader() = c.own;
  request.set_value(absl::StrCat(caller_.name(), " says ", rng_.below(100)));
  const std::uint64_t kind = rng_.below(12);
  if (kind < 3) request.mutable_leader()->set_rev(c.own.rev() - 1);
  if (kind == 3) request.clear_leader();
  expected_end wanted{.has_one_step = true};
  if (kind == 3) wanted.refusal = absl::UnknownError(R"("leader" field must be provided)");
  wanted.explains = [this, own = request.leader()](const absl::Status& how, const open_call& call) {
    const auto is_write = [](const auto& each) {
      return !each->level;
    };
    const auto write = std::ranges::find_if(*call.exchanges, is_write);
    const auto result =
        write == call.exchanges->end() ? std::nullopt : (*write)->answer<kv::TxnResult>();
    if (!result) return false;
    port_.claim([own, at = result->header().revision()](const sim::specified_keys& keys) {
      return unless(
          entry_at(keys, at, own.key()).create_revision() != own.rev(),
          "a leader may not proclaim");
    });
    return how == absl::UnknownError("election: not leader");
  };
  const bool resigns = kind == 0 || (kind == 3 && rng_.chance(1, 2));
  const auto check = [=, this](const api::Done& done, const open_call&) {
    port_.claim([=, at = done.header().revision()](const sim::specified_keys& keys) {
      const kv::Entry now = entry_at(keys, at, c.own.key());
      const bool is_written = now.value() == request.value() && now.mod_revision() == at
                              && now.lease() == c.own.lease()
                              && now.create_revision() == request.leader().rev();
      return unless(
          resigns || is_written, "after a proclamation the leader is " + sim::as_text(now));
    });
    caller_.succeed();
  };
  // The release follows at once, whatever the answer is.
  caller_.add_ends(1);
  caller_.ask<api::Done>(resigns ? rpcs::resign : rpcs::proclaim, request, check, wanted);
  release(c);
}

// Until its release, the contender must have its key for as long as it has its lease.
void lock_calls::release(const contender& c) {
  const auto exists = [](const sim::specified_keys& keys, std::int64_t at, const std::string& key) {
    return !entry_at(keys, at, key).key().empty();
  };
  const auto check = [this, c, exists](const api::Done& done, const open_call&) {
    port_.claim([c, exists, at = done.header().revision()](const sim::specified_keys& keys) {
      if (exists(keys, at, c.own.key())) return c.own.key() + " is there after its release";
      return unless(
          !c.has_key_for_lease
              || exists(keys, at - 1, c.own.key())
                     == exists(keys, at - 1, lease_calls::key_with(c.own.lease())),
          c.own.key() + " was removed before its release");
    });
    caller_.succeed();
  };
  if (c.is_candidate) {
    api::ProclaimRequest request;
    *request.mutable_leader() = c.own;
    caller_.ask<api::Done>(rpcs::resign, request, check, {.has_one_step = true});
    return;
  }
  api::UnlockRequest request;
  request.set_key(c.own.key());
  caller_.ask<api::Done>(rpcs::unlock, request, check, {.has_one_step = true});
}

void lock_calls::read_leader() {
  api::LeaderRequest request;
  request.set_name(rng_.chance(1, 8) ? "0" : election_name);
  const auto explains = [this, request](const absl::Status& how, const open_call& call) {
    const auto result =
        call.exchanges->empty() ? std::nullopt : call.exchanges->front()->answer<kv::TxnResult>();
    if (result && request.name() == election_name)
      port_.claim(is_leader_at(result->header().revision(), {}));
    return result && how == absl::UnknownError("election: no leader");
  };
  const auto check = [this, request](const api::LeaderResponse& r, const open_call& c) {
    port_.require(
        request.name() == election_name && !c.exchanges->empty()
            && c.exchanges->front()->level == consistency::atomic,
        "the leader of another election is reported, or an old one may be");
    port_.claim(is_leader_at(r.header().revision(), r.kv()));
    caller_.succeed();
  };
  caller_.ask<api::LeaderResponse>(
      rpcs::leader, request, check, {.explains = explains, .has_one_step = true});
}

// An observation may leave leaders out only where the store no longer has, or did not name, the
// next change.
void lock_calls::observe() {
  const auto check = [this](const api::LeaderResponse& r, const open_call&) {
    const std::int64_t revision = r.header().revision();
    port_.require(
        revision > observed_.through && r.kv().mod_revision() != observed_.leader_since,
        "an observer is told of a leader twice, or out of order");
    port_.claim(is_leader_at(revision, r.kv()));
    const std::uint64_t gaps = port_.cluster().gaps();
    if (observed_.through != 0 && revision > observed_.through && observed_.gaps == gaps)
      port_.claim(has_same_leader(observed_.through, revision));
    observed_ = {observed_.stream, revision, r.kv().mod_revision(), gaps};
  };
  const auto ended = [this](const absl::Status& how, const open_call&) {
    const bool is_outage = how.message() == "etcdserver: request timed out";
    port_.require(
        !is_outage && port_.cluster().has_failed_with(std::string{how.message()}),
        "an observation has ended: " + how.ToString());
  };
  stop_observing();
  observed_ = {port_.open<api::LeaderResponse>(rpcs::observe, {rng_.chance(1, 5)}, check, ended)};
  api::LeaderRequest request;
  request.set_name(election_name);
  port_.send(observed_.stream, rpcs::observe, request);
}

}  // namespace atomix::simulated_etcd
