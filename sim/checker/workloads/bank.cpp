// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/history/brief.hpp"
#include "sim/checker/history/cat.hpp"
#include "sim/checker/models/models.hpp"
#include "sim/checker/workloads/transfers.hpp"
#include "sim/checker/workloads/workloads.hpp"

#include <absl/numeric/int128.h>
#include <absl/strings/str_format.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

namespace atomix::checker {
namespace {

/// What a read shows.
struct bank_state {
  std::set<std::string> accounts;  // as plain text, because JSON has only strings for keys
  absl::int128 total = 0;
  std::optional<value> overdrawn;  // an account with a negative balance
  std::optional<value> absent;     // an account whose balance is nil
  balances amounts = {};
};

// Returns the accounts that the reads ask for, as in `read [:a :b]`; empty if they name none.
std::vector<value> accounts_asked_for(const part& p) {
  for (std::size_t i = 0; i < p.size(); ++i) {
    const auto* const names = p.at(i).argument.items();
    if (p.at(i).f != "read" || names == nullptr) continue;
    const std::set<value> distinct{names->begin(), names->end()};
    if (distinct.size() == names->size() && !distinct.contains(value{})) return *names;
  }
  return {};
}

// Takes a map from accounts to balances, or a list of balances. The accounts of a list are those in
// `names`, and then numbers.
std::optional<bank_state> bank_in(const value& v, const std::vector<value>& names) {
  bank_state state;
  bool has_numbers = true;
  const auto add = [&](const value& account, const value& balance) {
    state.accounts.insert(plain_text_of(account));
    const auto* const amount = balance.as<std::int64_t>();
    if (amount != nullptr) state.total += *amount;
    if (amount != nullptr) state.amounts[plain_text_of(account)] = *amount;
    if (amount != nullptr && *amount < 0) state.overdrawn = account;
    if (balance.is_nil()) state.absent = account;
    has_numbers = has_numbers && (amount != nullptr || balance.is_nil());
  };
  if (const auto* map = v.as<dictionary>(); map != nullptr && !map->is_set) {
    for (const auto& [account, balance] : map->entries)
      add(account, balance);
  } else if (const auto* list = v.items()) {
    for (std::size_t i = 0; i < list->size(); ++i)
      add(i < names.size() ? names[i] : value{i}, (*list)[i]);
  } else {
    return std::nullopt;
  }
  return has_numbers ? std::optional{std::move(state)} : std::nullopt;
}

/// Finds the most common item. Of several, the first one to reach that count wins.
template <class T>
class tally {
 public:
  void add(const T& item) {
    const std::size_t count = ++counts_[item];
    if (count > most_) std::tie(most_, winner_) = std::tie(count, item);
  }
  [[nodiscard]] const T& most_common() const { return winner_; }

 private:
  std::map<T, std::size_t> counts_;
  std::size_t most_ = 0;
  T winner_{};
};

std::string text_of_total(absl::int128 total) {
  return absl::StrFormat("%d", total);
}

bool is_read_of_bank(const operation& op) {
  return op.f == "read" && op.known == certainty::ok;
}

struct read_states {
  bank_state seen;
  const bank_state& due;
};

void judge_read(
    const part& p,
    std::size_t i,
    const read_states& states,
    const bank_rules& rules,
    anomaly_report& report) {
  const bank_state& seen = states.seen;
  const bank_state& due = states.due;
  const auto add = [&](const char* name, const auto& what) {
    report.add(name, [&] {
      return anomaly{{}, {cat("The ", describe(p.at(i)), " ", what(), ".")}, {{p.numbers[i]}}};
    });
  };
  if (seen.accounts.empty() && due.accounts.empty()) {
    add("wrong-accounts", [] { return "shows no account, although the bank had some"; });
  } else if (seen.accounts != due.accounts) {
    add("wrong-accounts", [&] {
      return "does not show the accounts " + brief_text(absl::StrJoin(due.accounts, ", "));
    });
  } else if (const auto& absent = seen.absent) {
    add("nil-balance", [account = *absent] { return "has no balance for " + brief(account); });
  } else if (seen.total != due.total) {
    add("wrong-total", [&] {
      return cat(
          "shows a total of ", text_of_total(seen.total), ", not ", text_of_total(due.total));
    });
  } else if (const auto& overdrawn = seen.overdrawn; overdrawn && !rules.allows_overdraft) {
    add("negative-balance", [account = *overdrawn] {
      return "has a negative balance for " + brief(account)
             + "; the model bank:overdraft allows that";
    });
  }
}

// Without balances to start from, the first read to return stands for them.
void judge_last_read(
    const part& p,
    const bank_rules& rules,
    const std::vector<value>& names,
    anomaly_report& report) {
  std::vector<std::size_t> reads;
  for (std::size_t i = 0; i < p.size(); ++i)
    if (is_read_of_bank(p.at(i))) reads.push_back(i);
  const auto amounts_in = [&names](const value& v) {
    return bank_in(v, names).value_or(bank_state{}).amounts;
  };
  const value initial = rules.initial.value_or(value{});
  bank_view start{std::nullopt, amounts_in(initial)};
  if (start.amounts.empty() && initial != value{0}) {
    const std::size_t first =
        std::ranges::min(reads, {}, [&p](std::size_t i) { return p.at(i).ret; });
    start = {first, amounts_in(p.at(first).result)};
  }
  check_transfers(p, start, reads.back(), amounts_in(p.at(reads.back()).result), report);
}

}  // namespace

bool is_start_of_bank(const value& initial) {
  return initial.as<std::int64_t>() != nullptr || bank_in(initial, {});
}

absl::Status check_bank(const part& p, const bank_rules& rules, anomaly_report& report) {
  tally<std::set<std::string>> accounts;
  tally<absl::int128> totals;
  const value initial = rules.initial.value_or(value{});
  const std::vector<value> names = accounts_asked_for(p);
  const std::optional<bank_state> start = bank_in(initial, names);
  bool has_accounts = start ? !start->accounts.empty() : !initial.is_nil() && initial != value{0};
  bool has_read = false;
  for (std::size_t i = 0; i < p.size(); ++i) {
    const operation& op = p.at(i);
    if (op.f != "read" && op.f != "transfer")
      return at_operation(op, unknown_operation(op, "bank", "transfer and read"));
    const bool confirms = op.f == "read" || only_confirms(op) || op.result == value{true};
    if (absl::Status s = check_result(op, confirms, "its argument, or nil"); !s.ok())
      return at_operation(op, s);
    if (absl::Status s = check_shape_of_transfer(op); !s.ok()) return at_operation(op, s);
    has_accounts = has_accounts || (op.f == "transfer" && op.known == certainty::ok);
    if (!is_read_of_bank(op)) continue;
    std::optional<bank_state> seen = bank_in(op.result, names);
    if (!seen)
      return at_operation(op, check_result(op, false, "a map from accounts to whole numbers"));
    has_read = true;
    if (seen->accounts.empty()) continue;
    has_accounts = true;
    totals.add(seen->total);
    accounts.add(seen->accounts);
  }
  if (!has_read || !has_accounts) {
    report.doubt("No read succeeded, or no call shows an account. So there is nothing to judge.");
    return absl::OkStatus();
  }
  bank_state due = start.value_or(bank_state{accounts.most_common(), totals.most_common(), {}, {}});
  if (const auto* total = initial.as<std::int64_t>()) due.total = *total;
  if (!rules.initial && !due.accounts.empty()) {
    report.notes.push_back(
        cat("No initial total was given. Most reads show ", text_of_total(due.total), "."));
  }
  for (std::size_t i = 0; i < p.size(); ++i) {
    if (!is_read_of_bank(p.at(i))) continue;
    judge_read(p, i, {bank_in(p.at(i).result, names).value_or(due), due}, rules, report);
  }
  if (report.anomalies.empty()) judge_last_read(p, rules, names, report);
  return absl::OkStatus();
}

}  // namespace atomix::checker
