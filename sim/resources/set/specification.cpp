// SPDX-License-Identifier: Apache-2.0
#include "sim/resources/machine_operations.hpp"
#include "sim/resources/resource_type.hpp"

#include "resources/set/machine.hpp"

#include <algorithm>
#include <tuple>
#include <vector>

namespace atomix::sim {
namespace {

namespace set_proto = resources::set::proto;
using set_machine = resources::set::machine;

class set_specification final : public specification_of<set_machine> {
 public:
  specified_answer command(session_id from, std::string_view operation) override {
    return carry_out<set_machine::commands>(
        operation, [&](const auto& m) { return apply(from, m); });
  }
  void end_sessions(const std::set<session_id>& sessions) override { listening_.end(sessions); }
  void remove() override { static_cast<void>(apply({}, set_proto::Clear{})); }
  [[nodiscard]] bool is_undo(std::string_view operation) const override {
    return is_one_of<set_machine::commands, set_proto::Unlisten>(operation);
  }
  [[nodiscard]] specified_answer query(std::string_view operation) const override {
    return carry_out<set_machine::queries>(operation, [&](const auto& m) { return ask(m); });
  }
  [[nodiscard]] std::optional<log_time> next_deadline() const override {
    std::optional<log_time> first;
    for (const element& e : elements_) {
      if (e.ends && (!first || *e.ends < *first)) first = e.ends;
    }
    return first;
  }
  [[nodiscard]] std::vector<std::string> state_queries() const override {
    return {resources::encode_op<set_machine::queries>(set_proto::Scan{})};
  }

 private:
  struct element {
    std::string bytes;
    std::optional<log_time> ends;
    std::uint64_t added = 0;  // orders elements that expire at the same time
  };

  specified_answer apply(session_id, const set_proto::Add& m) {
    const bool is_new = !has(m.element());
    if (is_new) {
      set_proto::Added event;
      event.set_element(m.element());
      say(event);
    }
    std::erase_if(elements_, [&](const element& e) { return e.bytes == m.element(); });
    elements_.push_back({m.element(), std::nullopt, ++additions_});
    if (m.ttl_ms() != 0) elements_.back().ends = later(now(), m.ttl_ms());
    return yes(is_new);
  }
  specified_answer apply(session_id, const set_proto::Remove& m) {
    const bool was_there = has(m.element());
    if (was_there) take_out(m.element(), false);
    return yes(was_there);
  }
  specified_answer apply(session_id, const set_proto::Clear&) {
    if (elements_.empty()) return {};
    set_proto::Cleared event;
    event.set_elements(elements_.size());
    elements_.clear();
    say(event);
    return {};
  }
  specified_answer apply(session_id from, const set_proto::Listen& m) {
    return listening_.join(from, m.listener());
  }
  specified_answer apply(session_id from, const set_proto::Unlisten& m) {
    return listening_.leave(from, m.listener());
  }

  [[nodiscard]] specified_answer ask(const set_proto::Contains& m) const {
    return yes(has(m.element()));
  }
  [[nodiscard]] specified_answer ask(const set_proto::GetSize&) const {
    set_proto::Size reply;
    reply.set_elements(elements_.size());
    return with(reply);
  }
  [[nodiscard]] specified_answer ask(const set_proto::Scan& m) const {
    std::vector<std::string> found;
    for (const element& e : elements_) {
      if (!m.has_after() || e.bytes > m.after()) found.push_back(e.bytes);
    }
    std::sort(found.begin(), found.end());
    if (m.limit() != 0 && found.size() > m.limit()) found.resize(m.limit());
    set_proto::Scanned reply;
    for (const std::string& each : found)
      reply.add_elements(each);
    return with(reply);
  }

  void expire() override {
    std::vector<element> over;
    for (const element& e : elements_) {
      if (e.ends && *e.ends <= now()) over.push_back(e);
    }
    std::sort(over.begin(), over.end(), [](const element& a, const element& b) {
      return std::tie(*a.ends, a.added) < std::tie(*b.ends, b.added);
    });
    for (const element& e : over)
      take_out(e.bytes, true);
  }
  void take_out(const std::string& bytes, bool expired) {
    std::erase_if(elements_, [&](const element& e) { return e.bytes == bytes; });
    set_proto::Removed event;
    event.set_element(bytes);
    event.set_expired(expired);
    say(event);
  }
  [[nodiscard]] bool has(const std::string& bytes) const {
    return std::any_of(
        elements_.begin(), elements_.end(), [&](const element& e) { return e.bytes == bytes; });
  }
  template <class Event>
  void say(const Event& event) {
    tell_all(listening_, resources::encode_op<set_machine::events>(event));
  }
  static specified_answer yes(bool so) {
    set_proto::Answer reply;
    reply.set_yes(so);
    return with(reply);
  }

  std::vector<element> elements_;
  std::uint64_t additions_ = 0;
  listener_set listening_;
};

}  // namespace

std::unique_ptr<specification> specify_set() {
  return std::make_unique<set_specification>();
}

}  // namespace atomix::sim
