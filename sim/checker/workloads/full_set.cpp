// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/history/brief.hpp"
#include "sim/checker/history/cat.hpp"
#include "sim/checker/history/elements.hpp"
#include "sim/checker/models/models.hpp"
#include "sim/checker/workloads/workloads.hpp"

#include <algorithm>
#include <map>

namespace atomix::checker {
namespace {

class full_set_check {
 public:
  full_set_check(const part& p, anomaly_report& report) : part_(p), report_(report) {}

  absl::Status run() {
    for (std::size_t i = 0; i < part_.size(); ++i)
      if (absl::Status s = add(i); !s.ok()) return at_operation(part_.at(i), s);
    for (std::size_t read = 0; read < reads_.size(); ++read) {
      for (const value& item :
           elements_of(part_.at(reads_[read]).result).value_or(std::vector<value>{}))
        note_presence(item, read);
    }
    for (const auto& [item, fate] : elements_)
      judge(item, fate);
    if (stale_ != 0) {
      report_.notes.push_back(
          cat(stale_,
              " of ",
              elements_.size(),
              " elements were stale for a time, such as ",
              stale_example_,
              ". The model set forbids that."));
    }
    if (reads_.empty() || unread_ != 0) {
      report_.doubt(
          cat(unread_,
              " acknowledged elements were never read, because no read began after them. "
              "End the test with a read that succeeds."));
    }
    return absl::OkStatus();
  }

 private:
  struct element {
    std::size_t first_call = operation::never;  // of an add that may have happened
    std::optional<std::size_t> known_by = {};   // the first add or read to return with it
    std::size_t present_until = 0;              // the reads before this one are accounted for
    std::optional<std::size_t> absent_in = {};  // the last of those reads that lacks it
  };

  absl::Status add(std::size_t i) {
    const operation& op = part_.at(i);
    if (op.f == "read") {
      if (op.known == certainty::ok) reads_.push_back(i);
      return check_result(op, elements_of(op.result).has_value(), "a list or a set");
    }
    if (op.f != "add") return unknown_operation(op, "set-full", "add and read");
    const value& item = op.argument.is_nil() && op.known == certainty::ok ? op.result : op.argument;
    if (op.known == certainty::failed) return absl::OkStatus();
    const bool confirms = only_confirms(op) || op.result == value{true} || op.argument.is_nil();
    if (absl::Status s = check_result(op, confirms, "its element, or nil"); !s.ok()) return s;
    if (item.is_nil()) return wrong_argument(op, "an element");
    element& fate = elements_[item];
    fate.first_call = std::min(fate.first_call, op.call);
    if (op.known == certainty::ok) note_known(fate, i);
    return absl::OkStatus();
  }

  void note_known(element& fate, std::size_t i) const {
    if (!fate.known_by || part_.at(i).ret < part_.at(*fate.known_by).ret) fate.known_by = i;
  }

  void note_presence(const value& item, std::size_t read) {
    const std::size_t i = reads_[read];
    const auto blame = [&](const char* name, const char* what) {
      report_.add(name, [&] {
        return anomaly{
            {},
            {cat("The ", describe(part_.at(i)), " has ", brief(item), what)},
            {{part_.numbers[i]}}};
      });
    };
    const auto found = elements_.find(item);
    if (found == elements_.end() || found->second.first_call > part_.at(i).ret) {
      return blame(
          "unexpected-element", ", although nobody had begun to add it, or the add failed.");
    }
    element& fate = found->second;
    if (fate.present_until > read) return blame("duplicate-elements", " more than once.");
    if (fate.present_until < read) fate.absent_in = reads_[read - 1];
    fate.present_until = read + 1;
    note_known(fate, i);
  }

  void judge(const value& item, const element& fate) {
    if (!fate.known_by) return;
    const std::size_t known = *fate.known_by;
    const auto is_late = [&](std::size_t read) {
      return part_.at(read).call > part_.at(known).ret;
    };
    if (fate.present_until < reads_.size() && is_late(reads_.back())) {
      return report_.add("lost-element", [&] {
        const std::string sentence =
            cat("The last read lacks ",
                brief(item),
                ": the ",
                describe(part_.at(reads_.back())),
                ". It began after the ",
                describe(part_.at(known)),
                ".");
        return anomaly{{}, {sentence}, {{part_.numbers[reads_.back()]}, {part_.numbers[known]}}};
      });
    }
    if (fate.present_until == 0) ++unread_;
    if (fate.absent_in && is_late(*fate.absent_in) && stale_++ == 0)
      stale_example_ = cat(brief(item), " in the read of ", called_at(part_.at(*fate.absent_in)));
  }

  const part& part_;
  anomaly_report& report_;
  std::vector<std::size_t> reads_;  // that succeeded, by their calls
  std::map<value, element> elements_;
  std::size_t stale_ = 0;
  std::size_t unread_ = 0;
  std::string stale_example_;
};

}  // namespace

absl::Status check_full_set(const part& p, anomaly_report& report) {
  return full_set_check{p, report}.run();
}

}  // namespace atomix::checker
