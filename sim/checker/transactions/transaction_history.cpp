// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/transactions/transaction_history.hpp"

#include "sim/checker/history/brief.hpp"
#include "sim/checker/history/cat.hpp"

#include <absl/hash/hash.h>

#include <algorithm>

namespace atomix::checker {
namespace {

// The graph has several vertices for each transaction and each step, and numbers them in 31 bits.
constexpr std::size_t numbers_max = 200'000'000;

enum class step_kind : std::uint8_t { read, write, append, malformed };

step_kind kind_of_step(const value& step) {
  const auto* items = step.items();
  if (items == nullptr || items->size() < 2 || items->size() > 3) return step_kind::malformed;
  const auto* word = items->front().as<keyword>();
  const auto* text = word == nullptr ? items->front().as<std::string>() : &word->name;
  const std::string_view name = text == nullptr ? std::string_view{} : *text;
  if (name == "r" || name == "read") return step_kind::read;
  if (items->size() != 3) return step_kind::malformed;
  if (name == "append") return step_kind::append;
  return name == "w" || name == "write" ? step_kind::write : step_kind::malformed;
}

// Whether `told` is the step `asked` with its result. A client may choose its value late.
bool completes_step(const value& asked, const value& told) {
  const step_kind kind = kind_of_step(asked);
  if (kind == step_kind::malformed || kind != kind_of_step(told)) return false;
  const std::vector<value>& before = *asked.items();
  const std::vector<value>& after = *told.items();
  return before[1] == after[1]
         && (kind == step_kind::read || before[2].is_nil() || before[2] == after[2]);
}

absl::Status malformed_step(const value& given, data_kind kind) {
  const bool has_lists = kind == data_kind::lists;
  const bool is_of_other =
      kind_of_step(given) == (has_lists ? step_kind::write : step_kind::append);
  return absl::InvalidArgumentError(
      cat("a transaction is a list of steps such as [[:r 1 nil] [",
          has_lists ? ":append" : ":w",
          " 1 5]], and cannot have ",
          brief(given),
          ".",
          !is_of_other ? ""
          : has_lists  ? " Is rw-register meant?"
                       : " Is list-append meant?"));
}

absl::Status check_steps(const operation& op, data_kind kind) {
  const value& given = op.known == certainty::ok ? op.result : op.argument;
  if (given.is_nil() && op.known == certainty::failed) return absl::OkStatus();
  const std::vector<value>* const steps = given.items();
  if (steps == nullptr) return malformed_step(given, kind);
  const step_kind write = kind == data_kind::lists ? step_kind::append : step_kind::write;
  for (const value& step : *steps) {
    const step_kind found = kind_of_step(step);
    if (found != step_kind::read && found != write) return malformed_step(step, kind);
  }
  if (op.known != certainty::ok) return absl::OkStatus();
  const std::vector<value>* const asked = op.argument.is_nil() ? steps : op.argument.items();
  if (asked != nullptr && std::ranges::equal(*asked, *steps, completes_step))
    return absl::OkStatus();
  return absl::InvalidArgumentError(
      cat("the transaction ",
          brief(op.argument),
          " returns ",
          brief(op.result),
          ". Repeat its steps, each read with its result."));
}

// A call without a return and a return without a call that write the same value are most likely
// one transaction.
absl::Status check_halves(const transaction_history& h, txn_number one, txn_number other) {
  if (!h.transactions()[one].has_call) std::swap(one, other);
  const transaction& called = h.transactions()[one];
  const transaction& returned = h.transactions()[other];
  if (!called.has_call || called.return_line != 0 || returned.has_call) return absl::OkStatus();
  if (called.known != certainty::unknown) return absl::OkStatus();
  const auto process_of = [&h](const transaction& t) {
    return t.session == no_number ? "no process" : "the process " + brief(h.processes()[t.session]);
  };
  return absl::InvalidArgumentError(
      cat("a call has ",
          process_of(called),
          ", but its return in line ",
          returned.return_line,
          " has ",
          process_of(returned),
          ". Write the same :process at the call and at the return."));
}

}  // namespace

std::size_t transaction_history::pair_hash::operator()(const std::pair<value, value>& both) const {
  return absl::HashOf(hash_of(both.first), hash_of(both.second));
}

absl::Status transaction_history::add(std::size_t number, const operation& op) {
  if (absl::Status fits = check_steps(op, kind_); !fits.ok()) return fits;
  if (std::max({number, steps_.size(), versions_.size()}) > numbers_max)
    return absl::InvalidArgumentError("the limit is 200 million steps. Split the history.");
  if (number >= transactions_.size()) transactions_.resize(number + 1);
  transaction& added = transactions_[number];
  added = {
      op.known,
      op.has_call,
      no_number,
      static_cast<std::uint32_t>(steps_.size()),
      0,
      op.call,
      op.ret,
      op.call_line,
      op.return_line,
      op.call_time_ns,
      op.return_time_ns};
  const value object = op.key.value_or(value{});
  if (!op.process.is_nil()) {
    added.session = sessions_.try_emplace({object, op.process}, processes_.size()).first->second;
    if (added.session == processes_.size()) processes_.push_back(op.process);
  }
  const std::vector<value>* const steps = (added.has_committed() ? op.result : op.argument).items();
  if (steps == nullptr) return absl::OkStatus();
  const auto t = static_cast<txn_number>(number);
  const value nothing;
  for (const value& step : *steps) {
    const bool is_read = kind_of_step(step) == step_kind::read;
    if (is_read && !added.has_committed()) continue;
    const key_number key = key_named(object, (*step.items())[1]);
    // Elle may leave out the result nil.
    const value& content = step.items()->size() == 3 ? step.items()->back() : nothing;
    if (absl::Status s = is_read ? add_read(t, key, content) : add_write(t, key, content); !s.ok())
      return s;
    ++added.step_count;
  }
  return absl::OkStatus();
}

void transaction_history::finish(bool keeps_lines) {
  key_numbers_ = version_numbers_ = sessions_ = numbering{};
  version_numbers_.rehash(0);
  for (transaction& each : transactions_)
    if (!keeps_lines) each.call_line = each.return_line = 0;
}

key_number transaction_history::key_named(const value& object, const value& name) {
  const auto [found, is_new] = key_numbers_.try_emplace({object, name}, keys_.size());
  if (!is_new) return found->second;
  keys_.push_back({object, name, static_cast<version_number>(versions_.size())});
  versions_.push_back({initial_, found->second});
  last_writes_.push_back(no_number);
  return found->second;
}

version_number transaction_history::version_of(key_number key, const value& content) {
  if (kind_ == data_kind::registers && content == initial_) return keys_[key].initial;
  const auto [found, is_new] = version_numbers_.try_emplace({key, content}, versions_.size());
  if (is_new) versions_.push_back({content, key});
  return found->second;
}

absl::Status transaction_history::add_write(txn_number t, key_number key, const value& content) {
  const version_number written = version_of(key, content);
  key_version& fresh = versions_[written];
  if (fresh.writer != no_number) {
    if (absl::Status s = check_halves(*this, fresh.writer, t); !s.ok()) return s;
  }
  if (fresh.writer != no_number || is_initial(written)) {
    const std::size_t line = is_initial(written) ? 0 : transactions_[fresh.writer].call_line;
    return absl::InvalidArgumentError(
        cat("key ",
            brief(keys_[key].name),
            " gets the value ",
            brief(content),
            is_initial(written) ? ", which it holds at first" : " a second time",
            line == 0 ? "" : cat(", after line ", line),
            ". This check needs each value of a key to be written only once."));
  }
  fresh.writer = t;
  const version_number last = std::exchange(last_writes_[key], written);
  if (last != no_number && versions_[last].writer == t) {
    fresh.before = last;
    versions_[last].is_final = false;
  }
  steps_.push_back({false, written});
  return absl::OkStatus();
}

absl::Status transaction_history::add_read(txn_number t, key_number key, const value& content) {
  if (kind_ == data_kind::registers) {
    steps_.push_back({true, version_of(key, content)});
    return absl::OkStatus();
  }
  const std::vector<value>* const read = content.items();
  if (read == nullptr && !content.is_nil()) {
    return absl::InvalidArgumentError(
        cat("a read of key ",
            brief(keys_[key].name),
            " needs a list as its result, not ",
            brief(content),
            "."));
  }
  if (read == nullptr || read->empty()) {
    steps_.push_back({true, keys_[key].initial});
    return absl::OkStatus();
  }
  const list_number number = list_for(key, *read);
  observed_list& known = lists_[number];
  if (known.elements.size() < read->size()) known.reader = t;
  while (known.elements.size() < read->size())
    known.elements.push_back(version_of(key, (*read)[known.elements.size()]));
  txn_key& of = keys_[key];
  if (of.longest == no_number) of.longest = number;
  if (number != of.longest) {
    const bool is_longer = known.elements.size() > lists_[of.longest].elements.size();
    of.latest = is_longer ? std::exchange(of.longest, number) : number;
  }
  const auto length = static_cast<std::uint32_t>(read->size());
  steps_.push_back({true, known.elements[length - 1], number, length});
  return absl::OkStatus();
}

// Returns a list that is a prefix of `read`, or begins with it.
list_number transaction_history::list_for(key_number key, const std::vector<value>& read) {
  const auto is_same = [this](const value& element, version_number known) {
    return element == versions_[known].content;
  };
  for (const list_number number : {keys_[key].longest, keys_[key].latest}) {
    if (number == no_number) continue;
    const std::vector<version_number>& known = lists_[number].elements;
    const auto ends = std::ranges::mismatch(read, known, is_same);
    if (ends.in1 == read.end() || ends.in2 == known.end()) return number;
  }
  lists_.emplace_back();
  return static_cast<list_number>(lists_.size() - 1);
}

}  // namespace atomix::checker
