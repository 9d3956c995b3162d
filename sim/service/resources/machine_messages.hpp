// SPDX-License-Identifier: Apache-2.0
/// \file The messages of a machine at run time, for code that is the same for all types.
#pragma once

#include "resources/machine/machine.hpp"

#include <google/protobuf/message.h>

#include <memory>
#include <string_view>
#include <vector>

namespace atomix::sim {

using any_message = google::protobuf::Message;

/// Null if `message` is of another type.
template <class Message>
[[nodiscard]] const Message* message_as(const any_message& message) {
  return dynamic_cast<const Message*>(&message);
}

/// Commands, queries or events.
class message_list {
 public:
  template <class... Messages>
  explicit message_list(resources::op_list<Messages...> /*list*/)
      : prototypes_{&Messages::default_instance()...} {}

  /// Null if `encoded` is none of the list.
  [[nodiscard]] const google::protobuf::Descriptor* type_of(std::string_view encoded) const {
    const any_message* const prototype = prototype_of(encoded);
    return prototype == nullptr ? nullptr : prototype->GetDescriptor();
  }

  /// Null if `encoded` is none of the list, or malformed.
  [[nodiscard]] std::unique_ptr<any_message> decode(std::string_view encoded) const {
    const any_message* const prototype = prototype_of(encoded);
    if (prototype == nullptr) return nullptr;
    std::unique_ptr<any_message> message{prototype->New()};
    encoded.remove_prefix(1);
    if (!message->ParseFromArray(encoded.data(), static_cast<int>(encoded.size()))) return nullptr;
    return message;
  }

 private:
  [[nodiscard]] const any_message* prototype_of(std::string_view encoded) const {
    if (encoded.empty()) return nullptr;
    const auto position = static_cast<unsigned char>(encoded.front());
    return position < prototypes_.size() ? prototypes_[position] : nullptr;
  }

  std::vector<const any_message*> prototypes_;
};

struct machine_messages {
  message_list commands;
  message_list queries;
  message_list events;
};

template <class Machine>
[[nodiscard]] const machine_messages& messages_of() {
  static const machine_messages all{
      message_list{typename Machine::commands{}},
      message_list{typename Machine::queries{}},
      message_list{typename Machine::events{}}};
  return all;
}

}  // namespace atomix::sim
