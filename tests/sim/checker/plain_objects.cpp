// SPDX-License-Identifier: Apache-2.0
#include "tests/sim/checker/plain_objects.hpp"

#include <algorithm>
#include <set>

namespace atomix::checker {
namespace {

using result = std::optional<value>;

std::int64_t number_in(const value& v) {
  return v.as<std::int64_t>() == nullptr ? 0 : *v.as<std::int64_t>();
}

// The result of a call that has nothing to say.
value confirmation(const operation& op) {
  return op.result == op.argument || op.result == value{true} ? op.result : value{};
}

// A client may record nil for an empty text or list, or for a result that it did not keep.
value or_nil(bool may_be_nil, const operation& op, const value& real) {
  return may_be_nil && op.result.is_nil() ? value{} : real;
}

result of_register(plain_state& s, const operation& op) {
  value& held = s.cells[{}];
  if (op.f == "read") return held;
  if (op.f == "write") {
    held = op.argument;
    return confirmation(op);
  }
  if (held != op.argument.items()->front()) return false;
  held = op.argument.items()->back();
  return op.result.is_nil() || op.result == op.argument ? op.result : value{true};
}

result of_transactions(plain_state& s, const operation& op) {
  std::vector<value> steps = *op.argument.items();
  for (value& each : steps) {
    std::vector<value> step = *each.items();
    value& held = s.cells[step[1]];
    if (step[0].is_word("w")) held = step[2];
    if (step[0].is_word("append")) {
      std::vector<value> list = held.is_nil() ? std::vector<value>{} : *held.items();
      list.push_back(step[2]);
      held = value::of(std::move(list));
    }
    if (step[0].is_word("r")) each = value::of({step[0], step[1], held});
  }
  return value::of(std::move(steps));
}

result of_counter(plain_state& s, const operation& op) {
  value& held = s.cells[{}];
  held = number_in(held) + number_in(op.argument);
  return op.f == "add" ? confirmation(op) : or_nil(op.f != "read", op, held);
}

result of_map(plain_state& s, const operation& op) {
  const auto* const pair = op.argument.items();
  value& held =
      s.cells.try_emplace(pair == nullptr ? op.argument : pair->front(), "").first->second;
  if (op.f == "get") return or_nil(held == value{""}, op, held);
  const std::string kept = op.f == "append" ? *held.as<std::string>() : "";
  held = kept + (pair == nullptr ? "" : *pair->back().as<std::string>());
  return confirmation(op);
}

// A drain may return its elements in any order, and more than once.
result of_drained_queue(plain_state& s, const operation& op) {
  if (op.f == "enqueue") {
    s.items.push_back(op.argument);
    return op.result == value{true} ? op.result : confirmation(op);
  }
  const std::vector<value> all = std::exchange(s.items, {});
  const std::vector<value> told =
      op.result.items() == nullptr ? std::vector<value>{} : *op.result.items();
  const bool fits = (op.result.items() != nullptr || op.result.is_nil())
                    && std::set(all.begin(), all.end()) == std::set(told.begin(), told.end());
  return fits ? op.result : value::of(all);
}

result of_set(plain_state& s, const operation& op) {
  if (op.f == "read") return or_nil(s.items.empty(), op, value::of(s.items));
  const auto place = std::ranges::lower_bound(s.items, op.argument);
  const bool is_there = place != s.items.end() && *place == op.argument;
  if (op.f == "contains") return is_there;
  if (op.f == "add" && !is_there) s.items.insert(place, op.argument);
  if (op.f == "remove" && is_there) s.items.erase(place);
  if (op.result.is_nil() || op.result == op.argument) return op.result;
  return is_there == (op.f == "remove");
}

template <bool IsOrdered>
result of_queue(plain_state& s, const operation& op) {
  if (op.f == "enqueue") {
    s.items.push_back(op.argument);
    return confirmation(op);
  }
  if (s.items.empty()) return value{};
  auto place = std::ranges::find(s.items, op.result);
  if (IsOrdered || place == s.items.end()) place = s.items.begin();
  value taken = *place;
  s.items.erase(place);
  return taken;
}

result of_mutex(plain_state& s, const operation& op) {
  if (s.items.empty() != (op.f == "acquire")) return std::nullopt;
  s.items.resize(op.f == "acquire" ? 1 : 0);
  return confirmation(op);
}

result of_lock(plain_state& s, const operation& op) {
  value& holder = s.cells["holder"];
  const bool acquires = op.f == "acquire" || op.f == "run";
  if (holder != (acquires ? value{} : op.process)) return std::nullopt;
  holder = acquires ? op.process : value{};
  if (!acquires || op.result == confirmation(op)) return confirmation(op);
  value& token = s.cells["token"];
  token = number_in(op.result) > number_in(token) ? op.result : number_in(token) + 2;
  return token;
}

// Two accounts begin with 50 each, and all transfers go from the first to the second.
result of_bank(plain_state& s, const operation& op) {
  value& moved = s.cells[{}];
  if (op.f == "read") return value::of({50 - number_in(moved), 50 + number_in(moved)});
  moved = number_in(moved) + number_in(op.argument.items()->back());
  return confirmation(op);
}

// A drawn history has a keyword as the result that is not known yet.
result of_ids(plain_state& s, const operation& op) {
  if (op.result.as<keyword>() != nullptr) return s.items.emplace_back(100 + s.items.size());
  if (op.result.is_nil() || std::ranges::contains(s.items, op.result)) return std::nullopt;
  return s.items.emplace_back(op.result);
}

// A read begins at position 0.
result of_log(plain_state& s, const operation& op) {
  if (op.f == "read") return value::of(s.items);
  value position = s.items.size();
  s.items.push_back(value::of({position, op.argument}));
  return position;
}

}  // namespace

std::vector<plain_object> plain_objects() {
  const std::vector<std::string> of_registers{
      "txn [[:w 0 N] [:w 1 N]]",
      "txn [[:w 0 N]]",
      "txn [[:r 0 nil] [:w 1 N]]",
      "txn [[:r 1 nil] [:w 1 N] [:r 1 nil]]",
      "txn [[:r 0 nil] [:r 1 nil]]"};
  const std::vector<std::string> of_lists{
      "txn [[:append 0 N] [:append 1 N]]",
      "txn [[:r 0 nil] [:append 1 N]]",
      "txn [[:r 0 nil] [:r 1 nil]]"};
  const std::vector<std::string> of_queues{"enqueue 1", "enqueue N", "dequeue"};
  const std::vector<std::string> of_banks{"transfer [0 1 N]"};
  const value balances = value::of({50, 50});
  return {
      {"register", {"read", "write 1", "write N"}, of_register},
      {"cas-register", {"read", "write 1", "write 2", "cas [1 2]", "cas [2 1]"}, of_register},
      {"multi-register", of_registers, of_transactions},
      {"mutex", {"acquire", "release"}, of_mutex},
      {"counter", {"read", "add 1", "add-and-get 1", "add-and-get 2"}, of_counter},
      {"map", {"get 1", R"(put [1 "a"])", R"(append [1 "b"])", "delete 1", "get 2"}, of_map},
      {"set", {"add 1", "add 2", "remove 1", "contains 1", "read"}, of_set},
      {"queue", of_queues, of_queue<true>},
      {"unordered-queue", of_queues, of_queue<false>},
      {"lock", {"acquire", "release"}, of_lock},
      {"election", {"run", "resign"}, of_lock},
      {"list-append", of_lists, of_transactions, of_lists.back()},
      {"rw-register", of_registers, of_transactions, of_registers.back()},
      {"sequential", {"read", "write N"}, of_register, "read"},
      {"set-full", {"add N"}, of_set, "read"},
      {"total-queue", {"enqueue N"}, of_drained_queue, "drain"},
      {"counter-bounds", {"add 1"}, of_counter, "read"},
      {"bank", of_banks, of_bank, "read", balances},
      {"bank:overdraft", of_banks, of_bank, "read", balances},
      {"unique-ids", {"generate"}, of_ids},
      {"log", {"append N"}, of_log, "read 0"}};
}

}  // namespace atomix::checker
