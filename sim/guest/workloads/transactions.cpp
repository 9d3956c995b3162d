// SPDX-License-Identifier: Apache-2.0
// The workloads of transactions over several keys.
#include "sim/guest/workloads/workload.hpp"
#include "sim/world/record/marks.hpp"

#include <absl/strings/substitute.h>

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace atomix::guest {

namespace {

class step_calls final : public workload {
 public:
  step_calls(std::size_t keys, bool has_lists) : workload(keys), has_lists_(has_lists) {}

  guest_call draw(prng& rng, std::size_t /*node*/) override {
    constexpr std::size_t writes_per_key = 16;
    std::vector<value> steps(rng.between(1, 4));
    for (value& step : steps) {
      const std::string key = key_name(writes_ / writes_per_key + rng.below(keys()));
      const bool writes = rng.chance(1, 2);
      step = writes ? value::of({has_lists_ ? "append" : "w", key, fresh_value()})
                    : value::of({"r", key, {}});
      writes_ += writes ? 1 : 0;
      used_ = writes_ / writes_per_key + keys();
    }
    return {"txn", {}, value::of(std::move(steps))};
  }

  std::optional<guest_call> last_call(std::size_t node) override {
    constexpr std::size_t keys_per_read = 8;
    const std::size_t first = last_calls_done(node) * keys_per_read;
    std::vector<value> steps;
    for (std::size_t key = first; key < std::min(used_, first + keys_per_read); ++key)
      steps.push_back(value::of({"r", key_name(key), {}}));
    return steps.empty() ? std::nullopt
                         : std::optional{guest_call{"txn", {}, value::of(std::move(steps))}};
  }

  answer on_ok(std::size_t /*node*/, const guest_call& call, const value& told) override {
    const auto completes = [this](const value& asked, const value& done) {
      const std::vector<value>* const parts = done.items();
      if (parts == nullptr || parts->size() != 3 || parts->front() != value{"r"})
        return asked == done;
      const value& read = parts->back();
      return asked == value::of({"r", parts->at(1), {}})
             && (read.is_nil() || (has_lists_ ? is_list_of_integers(read) : is_integer(read)));
    };
    const bool fits = told.items() != nullptr
                      && std::ranges::equal(*call.argument.items(), *told.items(), completes);
    for (const value& step : *call.argument.items()) {
      if (fits && step.items()->front() != value{"r"})
        written_[step.items()->at(1)].push_back(step.items()->back());
    }
    return accept_if(
        fits,
        told,
        has_lists_ ? "the steps of the call, each read with its list of integers"
                   : "the steps of the call, each read with its integer or null");
  }

  // Weak levels allow a stale read, but by now the system has had time to catch up.
  absl::Status on_last_result(std::size_t node, const std::optional<value>& result) override {
    for (const value& step : *result->items()) {
      const value& key = step.items()->at(1);
      for (const value& written : written_[key]) {
        if (!sim::has_lost(step.items()->back(), written)) continue;
        return absl::DataLossError(
            absl::Substitute(
                has_lists_
                    ? "the last read of $0 lacks $1, whose append was acknowledged"
                    : "the last read of $0 is null, although the write of $1 was acknowledged",
                checker::to_text(key),
                checker::to_text(written)));
      }
    }
    return workload::on_last_result(node, result);
  }

 private:
  bool has_lists_;
  std::size_t writes_ = 0;
  std::size_t used_ = keys();
  std::map<value, std::vector<value>> written_;  // by key: what was acknowledged
};

/// All accounts begin with 0, and may be overdrawn. So a system needs no set-up.
class bank_calls final : public workload {
 public:
  explicit bank_calls(std::size_t keys) : workload(std::max<std::size_t>(2, keys)) {}

  guest_call draw(prng& rng, std::size_t /*node*/) override {
    if (rng.chance(1, 3)) return read();
    const std::size_t from = rng.below(keys());
    const std::size_t to = (from + rng.between(1, keys() - 1)) % keys();
    return {
        "transfer",
        {},
        value::map_of(
            {{value::word("from"), key_name(from)},
             {value::word("to"), key_name(to)},
             {value::word("amount"), rng.between(1, 100)}})};
  }
  std::optional<guest_call> last_call(std::size_t node) override {
    return last_calls_done(node) == 0 ? std::optional{read()} : std::nullopt;
  }
  answer on_ok(std::size_t /*node*/, const guest_call& call, const value& told) override {
    if (call.f == "transfer") return accept_confirmation(call, told);
    return accept_if(
        is_list_of_integers(told) && told.items()->size() == keys(),
        told,
        "a list with the balance of each account");
  }

 private:
  [[nodiscard]] guest_call read() const {
    std::vector<value> accounts;
    accounts.reserve(keys());
    for (std::size_t key = 0; key < keys(); ++key)
      accounts.emplace_back(key_name(key));
    return {"read", {}, value::of(std::move(accounts))};
  }
};

}  // namespace

std::unique_ptr<workload> make_transaction_workload(const std::string& name, std::size_t keys) {
  if (name == "bank") return std::make_unique<bank_calls>(keys);
  return std::make_unique<step_calls>(keys, name == "list-append");
}

}  // namespace atomix::guest
