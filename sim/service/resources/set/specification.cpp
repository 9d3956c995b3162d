// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/machine_operations.hpp"
#include "sim/service/resources/resource_type.hpp"

#include "resources/set/machine.hpp"

#include <algorithm>
#include <vector>

namespace atomix::sim {
namespace {

namespace set_proto = resources::set::proto;
using set_machine = resources::set::machine;

class set_specification final : public specification_with_listeners<
                                    set_specification,
                                    set_machine,
                                    set_proto::Listen,
                                    set_proto::Unlisten> {
 public:
  void remove() override { static_cast<void>(apply({}, set_proto::Clear{})); }
  [[nodiscard]] std::optional<log_time> next_deadline() const override {
    return earliest(elements_, &element::ends);
  }
  [[nodiscard]] std::vector<std::string> state_queries() const override {
    return encoded(set_proto::Scan{});
  }

 private:
  friend specification_of;
  using specification_with_listeners::apply;
  using undo = resources::op_list<set_proto::Unlisten>;
  static constexpr auto yes = yes_or_no<set_proto::Answer>;

  struct element {
    std::string bytes;
    std::optional<log_time> ends;
  };

  specified_answer apply(session_id, const set_proto::Add& m) {
    const bool is_new = !has(m.element());
    if (is_new) {
      set_proto::Added event;
      event.set_element(m.element());
      tell_listeners(event);
    }
    std::erase_if(elements_, [&](const element& e) { return e.bytes == m.element(); });
    elements_.push_back({m.element(), std::nullopt});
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
    tell_listeners(event);
    return {};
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
    *reply.mutable_elements() = {found.begin(), found.end()};
    return with(reply);
  }

  void expire() override {
    for (const element& e : due(elements_, &element::ends))
      take_out(e.bytes, true);
  }
  void take_out(const std::string& bytes, bool expired) {
    std::erase_if(elements_, [&](const element& e) { return e.bytes == bytes; });
    set_proto::Removed event;
    event.set_element(bytes);
    event.set_expired(expired);
    tell_listeners(event);
  }
  [[nodiscard]] bool has(const std::string& bytes) const {
    return std::ranges::contains(elements_, bytes, &element::bytes);
  }

  std::vector<element> elements_;  // in the order in which they were last added
};

}  // namespace

std::unique_ptr<specification> specify_set() {
  return std::make_unique<set_specification>();
}

}  // namespace atomix::sim
