// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/history/brief.hpp"
#include "sim/checker/history/cat.hpp"
#include "sim/checker/history/elements.hpp"
#include "sim/checker/models/models.hpp"
#include "sim/checker/workloads/workloads.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <vector>

namespace atomix::checker {
namespace {

class total_queue_check {
 public:
  total_queue_check(const part& p, anomaly_report& report) : part_(p), report_(report) {}

  absl::Status run() {
    for (std::size_t i = 0; i < part_.size(); ++i)
      if (absl::Status s = add(i); !s.ok()) return at_operation(part_.at(i), s);
    for (const std::size_t i : takers_) {
      const operation& op = part_.at(i);
      const std::vector<value> one{op.result};
      for (const value& item : op.f == "drain" ? elements_of(op.result).value_or(one) : one)
        if (!item.is_nil()) note_delivery(item, i);
    }
    judge_losses();
    if (repeats_ != 0)
      report_.notes.push_back(cat(repeats_, " deliveries were repeats, which is allowed."));
    return absl::OkStatus();
  }

 private:
  struct element {
    std::size_t first_call = operation::never;
    std::vector<std::size_t> acknowledged = {};  // its enqueues that succeeded
    std::size_t attempts = 0;                    // those that may have happened
    std::size_t deliveries = 0;
  };

  absl::Status add(std::size_t i) {
    const operation& op = part_.at(i);
    if (op.f == "dequeue" || op.f == "drain") {
      if (op.known == certainty::ok) takers_.push_back(i);
      if (op.known == certainty::unknown)
        op.f == "drain" ? void(has_unknown_drain_ = true) : void(++unknown_);
      return check_result(op, op.f == "dequeue" || elements_of(op.result), "a list");
    }
    if (op.f != "enqueue")
      return unknown_operation(op, "total-queue", "enqueue, dequeue and drain");
    if (op.argument.is_nil()) return wrong_argument(op, "an element other than nil");
    if (op.known == certainty::failed) return absl::OkStatus();
    element& fate = elements_[op.argument];
    fate.first_call = std::min(fate.first_call, op.call);
    ++fate.attempts;
    if (op.known == certainty::ok) fate.acknowledged.push_back(i);
    return check_result(op, only_confirms(op) || op.result == value{true}, "its element, or nil");
  }

  void note_delivery(const value& item, std::size_t i) {
    const auto found = elements_.find(item);
    if (found != elements_.end() && found->second.first_call < part_.at(i).ret) {
      if (++found->second.deliveries > found->second.attempts) ++repeats_;
      return;
    }
    report_.add("unexpected-element", [&] {
      const std::string sentence =
          cat("The ",
              describe(part_.at(i)),
              " has ",
              brief(item),
              ", although nobody had begun to enqueue it, or the enqueue failed.");
      return anomaly{{}, {sentence}, {{part_.numbers[i]}}};
    });
  }

  // Returns the last call that takes elements, if it has left the queue empty.
  [[nodiscard]] std::optional<std::size_t> last_if_empty() const {
    if (takers_.empty() || has_unknown_drain_) return std::nullopt;
    const operation& last = part_.at(takers_.back());
    return last.f == "drain" || last.result.is_nil() ? std::optional{takers_.back()} : std::nullopt;
  }

  // Each dequeue without an answer may have taken one element.
  void judge_losses() {
    const std::optional<std::size_t> last = last_if_empty();
    std::vector<std::size_t> lost;
    std::size_t missing = 0;
    bool has_delivery = false;
    for (const auto& [item, fate] : elements_) {
      has_delivery = has_delivery || fate.deliveries != 0;
      for (std::size_t n = fate.deliveries; n < fate.acknowledged.size(); ++n, ++missing) {
        if (last && part_.at(fate.acknowledged[n]).ret < part_.at(*last).call)
          lost.push_back(fate.acknowledged[n]);
      }
    }
    if (last && lost.size() > unknown_) return blame(lost, *last);
    if (missing > unknown_ || (missing != 0 && !has_delivery)) {
      report_.doubt(cat(
          missing,
          " acknowledged elements were not delivered, and may still be in the queue. End the test "
          "with dequeues until one returns nil."));
    }
  }

  void blame(const std::vector<std::size_t>& lost, std::size_t last) {
    report_.add("lost-element", [&] {
      const std::string sentence =
          cat(lost.size(),
              " acknowledged elements were never delivered, such as that of the ",
              describe(part_.at(lost.front())),
              ". The queue was empty at the ",
              describe(part_.at(last)),
              ", and only ",
              unknown_,
              " dequeues have no answer.");
      return anomaly{{}, {sentence}, {{part_.numbers[last]}, {part_.numbers[lost.front()]}}};
    });
  }

  const part& part_;
  anomaly_report& report_;
  std::map<value, element> elements_;
  std::vector<std::size_t> takers_;  // that succeeded, by their calls
  std::size_t unknown_ = 0;          // dequeues
  bool has_unknown_drain_ = false;
  std::size_t repeats_ = 0;
};

}  // namespace

absl::Status check_total_queue(const part& p, anomaly_report& report) {
  return total_queue_check{p, report}.run();
}

}  // namespace atomix::checker
