// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/user_type.hpp"

#include "sim/checker/models/machine_words.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/ascii.h>
#include <google/protobuf/text_format.h>

#include <google/protobuf/empty.pb.h>

namespace atomix::sim {
namespace {

std::string fields_in_braces(const google::protobuf::Message& message) {
  constexpr std::size_t bytes_max = 400;
  google::protobuf::TextFormat::Printer printer;
  printer.SetSingleLineMode(true);
  std::string text;
  static_cast<void>(printer.PrintToString(message, &text));
  absl::StripTrailingAsciiWhitespace(&text);
  return "{" + (text.size() > bytes_max ? text.substr(0, bytes_max) + " ..." : text) + "}";
}

// Without a type, all fields are unknown ones. Returns null if `bytes` are malformed.
std::unique_ptr<google::protobuf::Message> parse(
    const google::protobuf::Descriptor* type, const std::string& bytes) {
  using google::protobuf::Empty;
  using google::protobuf::Message;
  using google::protobuf::MessageFactory;
  const Message* const model =
      type == nullptr ? nullptr : MessageFactory::generated_factory()->GetPrototype(type);
  std::unique_ptr<Message> reply{model == nullptr ? new Empty : model->New()};
  if (!reply->ParsePartialFromString(bytes)) return nullptr;
  return reply;
}

}  // namespace

std::string text_with_type(const google::protobuf::Message& message) {
  return std::string{message.GetDescriptor()->name()} + " " + fields_in_braces(message);
}

std::string text_of_reply(const google::protobuf::Descriptor* type, const std::string& bytes) {
  const auto reply = parse(type, bytes);
  if (reply == nullptr) return visible(bytes);
  return reply->GetDescriptor() == type ? text_with_type(*reply) : fields_in_braces(*reply);
}

checker::value value_of_reply(const google::protobuf::Descriptor* type, const std::string& bytes) {
  const auto reply = parse(type, bytes);
  if (reply != nullptr && reply->GetDescriptor() == type) return checker::value_of(*reply);
  return bytes.empty() ? checker::value{} : checker::value{text_of_reply(type, bytes)};
}

}  // namespace atomix::sim
