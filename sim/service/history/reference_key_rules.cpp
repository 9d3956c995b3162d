// SPDX-License-Identifier: Apache-2.0
#include "sim/service/history/reference_key_rules.hpp"

#include "sim/service/resources/machine_messages.hpp"
#include "sim/service/resources/store/specified_keys.hpp"

#include "resources/store/machine.hpp"

#include <algorithm>
#include <vector>

namespace atomix::sim {
namespace {

// Returns a key above all that begin with `prefix`. The simulator's keys are shorter.
std::string above_all_with(const std::string& prefix) {
  return prefix + std::string(16, '\xff');
}

class key_rights {
 public:
  key_rights(const std::vector<access_rule>& rules, std::string_view store) {
    const std::string start = std::string{store} + ":";
    for (const access_rule& rule : rules) {
      const std::string& text = rule.prefix;
      if (rule.is_prefix ? start.starts_with(text) : text == store)
        rights_.push_back({"", rule.level, true});
      if (text.starts_with(start))
        rights_.push_back({text.substr(start.size()), rule.level, rule.is_prefix});
    }
  }

  [[nodiscard]] bool has_any(access_level least) const {
    return std::ranges::any_of(rights_, [least](const auto& r) { return r.level >= least; });
  }

  [[nodiscard]] bool admit(const any_message& op) const {
    namespace p = store_proto;
    if (const auto* m = message_as<p::Txn>(op)) return admit_txn(*m);
    if (const auto* m = message_as<p::Put>(op)) return cover(access_level::write, m->key(), "");
    if (const auto* m = message_as<p::Remove>(op)) return cover(access_level::write, *m);
    if (const auto* m = message_as<p::Scan>(op)) return cover(access_level::read, *m);
    if (const auto* m = message_as<p::Changes>(op)) return cover(access_level::read, *m);
    return message_as<p::Grant>(op) || message_as<p::Renew>(op) || message_as<p::Revoke>(op)
           || message_as<p::TimeToLive>(op);
  }

 private:
  [[nodiscard]] bool admit_txn(const store_proto::Txn& txn) const {
    const auto may_compare = [this](const store_proto::Compare& c) {
      return cover(access_level::read, c);
    };
    const auto may_run = [this](const store_proto::Step& step) {
      if (step.has_request_range()) return cover(access_level::read, step.request_range());
      if (step.has_request_put()) return admit(step.request_put());
      if (step.has_request_delete_range()) return admit(step.request_delete_range());
      return admit_txn(step.request_txn());
    };
    return std::ranges::all_of(txn.compare(), may_compare)
           && std::ranges::all_of(txn.success(), may_run)
           && std::ranges::all_of(txn.failure(), may_run);
  }

  template <class Request>
  [[nodiscard]] bool cover(access_level least, const Request& request) const {
    return cover(least, request.key(), request.range_end());
  }

  // One rule must cover a whole range. For a range that ends before it begins, only its bounds
  // count.
  [[nodiscard]] bool cover(
      access_level least, const std::string& key, const std::string& end) const {
    return std::ranges::any_of(rights_, [&](const auto& right) {
      const std::string& prefix = right.keys;
      if (right.level < least) return false;
      if (!right.is_prefix) {
        if (end.empty()) return key == prefix;
        return key >= prefix && end != std::string(1, '\0') && end <= prefix + '\0';
      }
      if (prefix.empty()) return true;
      if (end.empty()) return key.starts_with(prefix);
      std::string next = prefix;
      ++next.back();
      return key >= prefix && end != std::string(1, '\0')
             && (end <= above_all_with(prefix) || end == next);
    });
  }

  struct key_right {
    std::string keys;  // one key, or a prefix
    access_level level = access_level::none;
    bool is_prefix = false;
  };

  std::vector<key_right> rights_;
};

}  // namespace

bool key_rules_admit(const std::vector<access_rule>& rules, const store_call& call) {
  const machine_messages& messages = messages_of<resources::store::machine>();
  const auto op = (call.is_query ? messages.queries : messages.commands).decode(call.operation);
  const key_rights rights{rules, call.store};
  return op != nullptr && rights.has_any(call.is_query ? access_level::read : access_level::write)
         && rights.admit(*op);
}

}  // namespace atomix::sim
