// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/workloads/transfers.hpp"

#include "sim/checker/history/brief.hpp"
#include "sim/checker/history/cat.hpp"
#include "sim/checker/models/models.hpp"

#include <absl/numeric/int128.h>
#include <absl/strings/str_format.h>

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

namespace atomix::checker {
namespace {

struct transfer {
  std::string from;
  std::string to;
  std::int64_t amount = 0;
};

// A client that chooses its transfer during the call reports it only in the result.
std::optional<transfer> transfer_in(const operation& op) {
  const value& given = op.argument.is_nil() ? op.result : op.argument;
  std::vector<value> fields = given.items() == nullptr ? std::vector<value>{} : *given.items();
  for (const char* name : {"from", "to", "amount"}) {
    const value* field = given.find(value::word(name));
    if (field == nullptr) field = given.find(value{name});
    if (field != nullptr) fields.push_back(*field);
  }
  const auto* const amount = fields.size() == 3 ? fields[2].as<std::int64_t>() : nullptr;
  if (amount == nullptr) return std::nullopt;
  return transfer{plain_text_of(fields[0]), plain_text_of(fields[1]), *amount};
}

using sum_range = std::pair<absl::int128, absl::int128>;  // the lowest and the highest

// Returns the sums up to `most` that are possible with and without one more amount.
std::vector<sum_range> with_amount(
    const std::vector<sum_range>& sums, absl::int128 amount, absl::int128 most) {
  std::vector<sum_range> raised;
  for (const auto& [low, high] : sums)
    if (low + amount <= most) raised.emplace_back(low + amount, std::min(high + amount, most));
  std::vector<sum_range> both;
  std::ranges::merge(sums, raised, std::back_inserter(both));
  std::vector<sum_range> joined;
  for (const sum_range& next : both) {
    if (joined.empty() || next.first > joined.back().second + 1) joined.push_back(next);
    joined.back().second = std::max(joined.back().second, next.second);
  }
  return joined;
}

// Decides whether some of the amounts add up to `wanted`. That is NP-complete, but the sums of many
// small amounts merge into a few ranges.
verdict has_subset_with_sum(std::vector<absl::int128> amounts, absl::int128 wanted) {
  constexpr std::size_t ranges_max = 1'000'000;
  constexpr std::size_t steps_max = 50'000'000;
  if (wanted == 0) return verdict::valid;
  // To leave out a withdrawal is to add its amount to the sum of all withdrawals.
  absl::int128 total = 0;
  for (absl::int128& amount : amounts) {
    if (amount < 0) wanted += amount = -amount;
    total += amount;
  }
  wanted = std::min(wanted, total - wanted);  // the other amounts have the other sum
  if (wanted < 0) return verdict::invalid;
  std::ranges::sort(amounts);
  std::vector<sum_range> sums{{0, 0}};
  std::size_t steps = 0;
  for (const absl::int128 amount : amounts) {
    steps += sums.size();
    if (steps > steps_max || sums.size() > ranges_max) return verdict::unknown;
    sums = with_amount(sums, amount, wanted);
    if (sums.back().second == wanted) return verdict::valid;
  }
  return verdict::invalid;
}

/// What the transfers say about one account.
struct account_moves {
  absl::int128 certain = 0;
  std::vector<absl::int128> possible;
};

void judge_balance(
    const part& p,
    std::size_t last,
    const balances::value_type& seen,
    const account_moves& moves,
    anomaly_report& report) {
  const verdict fits = has_subset_with_sum(moves.possible, seen.second - moves.certain);
  const std::string account = brief_text(seen.first);
  if (fits == verdict::unknown) {
    report.doubt(
        cat("Too many transfers of account ",
            account,
            " may or may not have happened. Give the initial balances, use smaller amounts, and "
            "end the test with a read."));
  }
  if (fits != verdict::invalid) return;
  report.add("wrong-balance", [&] {
    const std::string sentence = cat(
        "The last read shows ",
        seen.second,
        " for account ",
        account,
        ", but the acknowledged transfers leave ",
        absl::StrFormat("%d", moves.certain),
        moves.possible.empty()
            ? ""
            : cat(", and no choice of ", moves.possible.size(), " uncertain ones explains that"),
        ": the ",
        describe(p.at(last)),
        ".");
    return anomaly{{}, {sentence}, {{p.numbers[last]}}};
  });
}

}  // namespace

absl::Status check_shape_of_transfer(const operation& op) {
  if (op.f != "transfer" || op.known == certainty::failed || transfer_in(op))
    return absl::OkStatus();
  return wrong_argument(op, "{:from a :to b :amount n} or [a b n], with a whole number as n");
}

void check_transfers(
    const part& p,
    const bank_view& start,
    std::size_t last,
    const balances& seen,
    anomaly_report& report) {
  std::map<std::string, account_moves> accounts;
  for (const auto& [account, amount] : start.amounts)
    accounts[account].certain = amount;
  bool has_acknowledged = false;
  bool has_certain = false;
  for (std::size_t i = 0; i < p.size(); ++i) {
    const operation& op = p.at(i);
    const std::optional<transfer> one = op.f == "transfer" ? transfer_in(op) : std::nullopt;
    if (!one || op.known == certainty::failed) continue;
    has_acknowledged = has_acknowledged || op.known == certainty::ok;
    if (op.call > p.at(last).ret) continue;
    // The read at the start may be stale, or not: it may show any transfer that began before it.
    const bool is_certain =
        op.ret < p.at(last).call && (!start.read || op.call > p.at(*start.read).ret);
    if (op.known == certainty::ok && !(seen.contains(one->from) && seen.contains(one->to))) {
      return report.doubt(
          cat("The ",
              describe(op),
              " names an account that the reads do not show. Return a map, or name the accounts "
              "of a list in the argument of the read."));
    }
    has_certain = has_certain || is_certain;
    const absl::int128 amount = one->amount;
    if (is_certain) {
      accounts[one->from].certain -= amount;
      accounts[one->to].certain += amount;
    } else {
      accounts[one->from].possible.push_back(-amount);
      accounts[one->to].possible.push_back(amount);
    }
  }
  // Of two reads that overlap, either may show the later state.
  if (!start.read || p.at(*start.read).ret < p.at(last).call) {
    for (const balances::value_type& each : seen)
      judge_balance(p, last, each, accounts[each.first], report);
  }
  if (has_acknowledged && !has_certain) {
    report.doubt(
        "No read shows whether the acknowledged transfers were kept. End the test with a read, and "
        "begin it with a read or give the initial balances.");
  }
}

}  // namespace atomix::checker
