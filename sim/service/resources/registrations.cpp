// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/registrations.hpp"

#include "resources/handle/consistency.hpp"

#include <absl/strings/str_cat.h>

#include <utility>

namespace atomix::sim {

bool is_lasting_refusal(const absl::Status& status) {
  return !status.ok() && !is_too_many_at_once(status) && !absl::IsUnavailable(status)
         && !absl::IsAborted(status);
}

registration_step registration_step::of(const message_list& list, std::string_view encoded) {
  const auto* const type = list.type_of(encoded);
  const auto* const listener = type == nullptr ? nullptr : type->FindFieldByName("listener");
  const auto message = listener == nullptr ? nullptr : list.decode(encoded);
  if (message == nullptr) return {};
  registration_step step;
  step.listener = message->GetReflection()->GetUInt64(*message, listener);
  if (const auto* const key = type->FindFieldByName("key"))
    step.key = message->GetReflection()->GetString(*message, key);
  const std::string_view name = type->name();
  if (name == "Listen" || name == "Follow" || name == "Work" || name == "Consume")
    step.does = effect::begins;
  if (name == "Unlisten" || name.starts_with("Stop") || name == "Dismissed")
    step.does = effect::ends;
  return step;
}

void registrations::on_sent(const registration_step& command) {
  if (command.does != registration_step::effect::begins) return;
  all_[command.listener].key = command.key;
  newest_ = command.listener;
}

void registrations::on_reply(
    const registration_step& command, const absl::Status& how, index_t at) {
  const auto found = all_.find(command.listener);
  if (found == all_.end()) return;
  entry& e = found->second;
  if (command.does == registration_step::effect::begins) {
    e.is_registered = e.is_registered || how.ok();
    if (how.ok()) e.registered_at = at;
    e.is_refused = is_lasting_refusal(how);
    if (is_too_many_at_once(how)) ++e.delays;
  }
  if (command.does == registration_step::effect::ends && how.ok() && command.key == e.key)
    e.is_registered = false;
}

void registrations::after_reply(const registration_step& command) {
  if (command.does != registration_step::effect::begins) return;
  const entry& e = all_[command.listener];
  if (e.is_registered && e.when_registered) e.when_registered();
}

void registrations::on_event(const registration_step& event) {
  const auto found = all_.find(event.listener);
  if (found != all_.end() && event.does == registration_step::effect::ends)
    found->second.is_registered = false;
}

void registrations::on_forgotten(std::uint64_t listener) {
  if (const auto found = all_.find(listener); found != all_.end()) found->second.is_wanted = false;
}

void registrations::on_session_ended() {
  for (auto& [listener, e] : all_)
    e.is_registered = false;
}

void registrations::when_registered(std::uint64_t listener, std::function<void()> then) {
  all_[listener].when_registered = std::move(then);
}

bool registrations::was_registered_before(std::uint64_t listener, index_t index) const {
  return is_registered(listener) && all_.at(listener).registered_at < index;
}

const registrations::entry& registrations::of(std::uint64_t listener) const {
  static const entry unknown;
  const auto found = all_.find(listener);
  return found == all_.end() ? unknown : found->second;
}

absl::Status registrations::check() const {
  for (const auto& [listener, e] : all_) {
    if (e.is_wanted == e.is_registered || e.is_refused) continue;
    return absl::UnavailableError(
        absl::StrCat(
            "listener ",
            listener,
            e.is_wanted ? " is not registered" : " was cancelled, but is still registered"));
  }
  return absl::OkStatus();
}

}  // namespace atomix::sim
