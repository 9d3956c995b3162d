// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/formats/flat_history.hpp"

#include "sim/checker/formats/dialects.hpp"
#include "sim/checker/formats/edn.hpp"
#include "sim/checker/formats/reserve.hpp"
#include "sim/checker/history/cat.hpp"

#include <algorithm>
#include <cstdint>
#include <tuple>
#include <utility>
#include <vector>

namespace atomix::checker {
namespace {

struct call_or_return {
  std::int64_t time;
  bool returns;
  std::size_t number;
};

const std::int64_t* integer_field(const value& v, const char* name) {
  const value* found = v.find(value::word(name));
  return found == nullptr ? nullptr : found->as<std::int64_t>();
}

value content_in(const value& v, const char* name) {
  const value* found = v.find(value::word(name));
  return found == nullptr ? value{} : *found;
}

// Returns the arguments. A single one is not wrapped in a list.
value argument_of(const value& v) {
  value all = content_in(v, "a");
  const auto* items = all.items();
  if (items == nullptr || items->size() > 1) return all;
  if (items->empty()) return {};
  const auto* const inner = items->front().items();
  const bool is_one_step = content_in(v, "f") == value{"txn"} && inner != nullptr && !inner->empty()
                           && inner->front().items() == nullptr;
  return is_one_step ? all : items->front();
}

class flat_reader {
 public:
  absl::Status add(const value& v, std::size_t line) {
    const value f = content_in(v, "f");
    const auto* call = integer_field(v, "call");
    const auto* ret = integer_field(v, "ret");
    if (f.as<std::string>() == nullptr || call == nullptr || ret == nullptr) {
      return absl::InvalidArgumentError(
          R"(an operation needs "f", "call" and "ret", as in {"p":0,"f":"read","a":[],"r":1,"call":2,"ret":3})");
    }
    if (*ret >= 0 && *ret < *call) {
      return absl::InvalidArgumentError(
          cat("it returns at ", *ret, ", before its call at ", *call));
    }
    operation op;
    op.process = content_in(v, "p");
    op.f = *f.as<std::string>();
    op.argument = argument_of(v);
    if (*ret >= 0) {
      op.known = certainty::ok;
      op.result = content_in(v, "r");
    }
    if (const value key = content_in(v, "k"); !key.is_nil()) op.key = key;
    op.call_line = op.return_line = line;
    moments_.push_back({*call, false, operations_.size()});
    if (*ret >= 0) moments_.push_back({*ret, true, operations_.size()});
    operations_.push_back(std::move(op));
    return absl::OkStatus();
  }

  void note_progress(std::size_t read, std::size_t whole) {
    reserve_ahead(operations_, read, whole);
    reserve_ahead(moments_, read, whole);
  }

  // Builds the history in place, so that a long one does not need twice its memory.
  history take() {
    std::ranges::sort(moments_, [](const call_or_return& a, const call_or_return& b) {
      return std::tie(a.time, a.returns, a.number) < std::tie(b.time, b.returns, b.number);
    });
    for (std::size_t position = 0; position < moments_.size(); ++position) {
      operation& op = operations_[moments_[position].number];
      (moments_[position].returns ? op.ret : op.call) = position;
    }
    std::ranges::sort(operations_, {}, &operation::call);
    history h;
    h.operations = std::move(operations_);
    return h;
  }

 private:
  std::vector<operation> operations_;
  std::vector<call_or_return> moments_;
};

}  // namespace

bool is_flat_history(std::string_view text) {
  const std::string_view first = text.substr(0, text.find('}'));
  return contains(first, "\"call\"") && contains(first, "\"ret\"")
         && !contains(first, "\"process\"");
}

absl::StatusOr<history> read_flat_history(
    std::string_view text, const std::string& source, const read_options& options) {
  edn_reader reader{text, edn_reader::notation::json};
  static_cast<void>(reader.enter());
  flat_reader flat;
  while (true) {
    const auto next = reader.next();
    const auto wrong = [&source](const std::string& place, const absl::Status& s) {
      return absl::InvalidArgumentError(cat(source, ": ", place, std::string{s.message()}));
    };
    if (!next.ok()) return wrong("", next.status());
    if (!next->has_value()) break;
    flat.note_progress(reader.position(), text.size());
    if (const absl::Status s = flat.add(**next, reader.line()); !s.ok())
      return wrong(cat("line ", reader.line(), ": "), s);
  }
  history h = flat.take();
  h.source = source;
  return in_common_words(std::move(h), history_format::flat, options);
}

}  // namespace atomix::checker
