// SPDX-License-Identifier: Apache-2.0
#include "resources/bus/sender_gate.hpp"

#include "resources/handle/direct_errors.hpp"

namespace atomix::resources::bus {

bool sender_gate::is_open(const std::string& principal) {
  // Rules need TLS, and with TLS each sender has a principal.
  if (principal.empty()) return true;
  const auto found = senders_.find(principal);
  if (found == senders_.end() || !found->second->waiting.empty()) return false;
  const sender_pointer who = found->second;
  if (now_ms() >= who->trusted_until_ms) return false;
  if (who->trusted_until_ms - now_ms() < trust_ms / 2) ask(principal, who);
  return true;
}

void sender_gate::await(const std::string& principal, continuation next) {
  sender_pointer& who = senders_[principal];
  if (who == nullptr) who = std::make_shared<sender>();
  who->waiting.push_back(std::move(next));
  ask(principal, who);
}

void sender_gate::ask(const std::string& principal, const sender_pointer& who) {
  if (std::exchange(who->is_asked, true)) return;
  const std::uint64_t until_ms = clock_ ? now_ms() + trust_ms : 0;
  ask_(principal).then([gate = weak_from_this(), who, until_ms](const absl::Status& answer) {
    who->is_asked = false;
    absl::Status verdict;
    if (answer.ok()) {
      who->trusted_until_ms = until_ms;
    } else if (absl::IsPermissionDenied(answer)) {
      who->trusted_until_ms = 0;
      verdict = sender_denied();
    } else {
      verdict = rules_unknown();
    }
    // A message may stop its consumer.
    for (const continuation& next : std::exchange(who->waiting, {}))
      next(gate.expired() ? no_such_service() : verdict);
  });
}

}  // namespace atomix::resources::bus
