// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/models/queue_precheck.hpp"

#include "sim/checker/history/brief.hpp"
#include "sim/checker/history/cat.hpp"

#include <algorithm>

namespace atomix::checker {

queue_precheck::queue_precheck(const part& p, const value& initial, discipline d)
    : part_(p), fifo_(d == discipline::first_in_first_out) {
  for (const value& v : *initial.items())
    passages_[v].once = false;
  for (std::size_t i = 0; i < p.size(); ++i) {
    const operation& op = p.at(i);
    if (op.f != "enqueue") {
      if (op.known == certainty::unknown) first_lost_ = std::min(first_lost_, op.call);
      continue;
    }
    passage& way = passages_[op.argument];
    way.once = way.once && way.in == nullptr;
    if (way.in == nullptr) way.in = &op;  // the enqueue that was called first
  }
}

template <class... Words>
void queue_precheck::blame(
    const operation& op, const std::vector<const operation*>& others, const Words&... words) {
  if (blamed_ != nullptr && blamed_->ret <= op.ret) return;
  blamed_ = &op;
  found_ = counterexample{part_.whole->number_of(op), cat("The ", describe(op), words...)};
  for (const operation* other : others)
    found_->others.push_back(part_.whole->number_of(*other));
}

std::optional<counterexample> queue_precheck::look() {
  for (std::size_t i = 0; i < part_.size(); ++i) {
    const operation& op = part_.at(i);
    if (op.f != "enqueue" && op.known == certainty::ok && !op.result.is_nil()) look_at(op);
  }
  look_at_order();
  return std::move(found_);
}

void queue_precheck::look_at(const operation& dequeue) {
  const auto found = passages_.find(dequeue.result);
  if (found == passages_.end()) return blame(dequeue, {}, " got what nobody ever put in.");
  passage& way = found->second;
  if (way.in != nullptr && way.once && way.in->call > dequeue.ret) {
    return blame(dequeue, {way.in}, " got what was put in only later: ", describe(*way.in), ".");
  }
  if (!way.once || way.out == nullptr) {
    way.out = &dequeue;
    return;
  }
  const bool later = dequeue.ret > way.out->ret;
  const operation& second = later ? dequeue : *way.out;
  const operation& first = later ? *way.out : dequeue;
  way.out = &first;
  blame(
      second,
      {&first, way.in},
      " got what was put in once and taken out already: ",
      describe(first),
      ".");
}

std::vector<std::pair<const operation*, std::size_t>> queue_precheck::demands() const {
  std::vector<std::pair<const operation*, std::size_t>> all;
  for (std::size_t i = 0; i < part_.size(); ++i) {
    const operation& op = part_.at(i);
    if (op.f == "enqueue" || op.known != certainty::ok) continue;
    if (op.result.is_nil()) {
      all.emplace_back(&op, op.call);
    } else if (
        const auto way = passages_.find(op.result);
        fifo_ && way != passages_.end() && way->second.once && way->second.in != nullptr) {
      all.emplace_back(&op, way->second.in->call);
    }
  }
  std::ranges::sort(all, [](const auto& a, const auto& b) { return a.second < b.second; });
  return all;
}

// Checks FIFO order. If a was enqueued before the enqueue of b was called, then b must not be
// dequeued before a dequeue of a begins. Nor may a dequeue that was called while a was in the queue
// find it empty before that.
void queue_precheck::look_at_order() {
  std::vector<const passage*> ways;
  for (const auto& [v, way] : passages_)
    if (way.once && way.in != nullptr) ways.push_back(&way);
  std::ranges::sort(
      ways, [](const passage* a, const passage* b) { return a->in->ret < b->in->ret; });
  earlier before;
  auto next = ways.begin();
  for (const auto& [dequeue, since] : demands()) {
    for (; next != ways.end() && (*next)->in->ret < since; ++next)
      before.add(*next);
    look_at(*dequeue, before);
  }
}

void queue_precheck::earlier::add(const passage* way) {
  if (way->out == nullptr) {
    stays = stays == nullptr ? way : stays;
  } else if (last_out == nullptr || way->out->call > last_out->out->call) {
    last_out = way;
  }
}

void queue_precheck::look_at(const operation& dequeue, const earlier& before) {
  const auto& [stays, last_out] = before;
  const bool nobody_got_it = stays != nullptr && first_lost_ > dequeue.ret;
  if (!nobody_got_it && (last_out == nullptr || last_out->out->call < dequeue.ret)) return;
  const passage& way = nobody_got_it ? *stays : *last_out;
  std::vector<const operation*> others{way.in};
  if (!nobody_got_it) others.push_back(way.out);
  blame(
      dequeue,
      others,
      dequeue.result.is_nil() ? " found nothing, although " : " is out of order: ",
      brief(way.in->argument),
      " was in",
      dequeue.result.is_nil() ? "" : " before " + brief(dequeue.result),
      nobody_got_it ? " and nobody took it out: " : " and left only later: ",
      describe(*way.in),
      nobody_got_it ? "." : ", " + describe(*way.out) + ".");
}

}  // namespace atomix::checker
