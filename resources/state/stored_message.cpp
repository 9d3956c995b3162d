// SPDX-License-Identifier: Apache-2.0
// Protobuf messages as members of a state. A message is saved and compared in its encoding.
#include "resources/state/parse_as_written.hpp"
#include "resources/state/state.hpp"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>
#include <google/protobuf/message.h>
#include <google/protobuf/reflection.h>

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

namespace atomix::resources::detail {
namespace {

using google::protobuf::FieldDescriptor;
using google::protobuf::Message;

// The entries of each map are in the order of their keys.
std::string encoding_of(const Message& message) {
  std::string bytes;
  {
    google::protobuf::io::StringOutputStream stream{&bytes};
    google::protobuf::io::CodedOutputStream out{&stream};
    out.SetSerializationDeterministic(true);
    message.SerializePartialToCodedStream(&out);
  }
  return bytes;
}

// NOLINTBEGIN(misc-no-recursion): messages nest.

void walk_inner_messages(const Message& message, const FieldDescriptor* field, state_walk& walk) {
  const auto& access = *message.GetReflection();
  if (!field->is_repeated()) return walk_message(access.GetMessage(message, field), walk);
  std::vector<const Message*> all;
  all.reserve(static_cast<std::size_t>(access.FieldSize(message, field)));
  for (int i = 0; i < access.FieldSize(message, field); ++i)
    all.push_back(&access.GetRepeatedMessage(message, field, i));
  if (field->is_map())
    std::ranges::sort(all, {}, [](const Message* entry) { return encoding_of(*entry); });
  walk.number(all.size());
  for (const Message* const inner : all)
    walk_message(*inner, walk);
}

template <class Number>
void walk_numbers(const Message& message, const FieldDescriptor* field, state_walk& walk) {
  const auto& access = *message.GetReflection();
  if (field->is_repeated()) {
    const auto all = access.GetRepeatedFieldRef<Number>(message, field);
    return walk_state(std::vector<Number>(all.begin(), all.end()), walk);
  }
  if constexpr (std::is_signed_v<Number>) return walk_state(access.GetInt64(message, field), walk);
  walk.number(access.GetUInt64(message, field));
}

// Shows the walk each number of 64 bits, because it may be a log index or a session.
void walk_fields(const Message& message, state_walk& walk) {
  std::vector<const FieldDescriptor*> fields;
  message.GetReflection()->ListFields(message, &fields);
  const std::unique_ptr<Message> rest{message.New()};
  rest->CopyFrom(message);
  for (const FieldDescriptor* const field : fields) {
    const auto type = field->cpp_type();
    const bool is_wide =
        type == FieldDescriptor::CPPTYPE_INT64 || type == FieldDescriptor::CPPTYPE_UINT64;
    if (!is_wide && type != FieldDescriptor::CPPTYPE_MESSAGE) continue;
    walk.bytes(field->name());
    if (type == FieldDescriptor::CPPTYPE_INT64) walk_numbers<std::int64_t>(message, field, walk);
    if (type == FieldDescriptor::CPPTYPE_UINT64) walk_numbers<std::uint64_t>(message, field, walk);
    if (!is_wide) walk_inner_messages(message, field, walk);
    rest->GetReflection()->ClearField(rest.get(), field);
  }
  walk.bytes("{" + rest->ShortDebugString() + "}");
}

}  // namespace

void walk_message(const Message& message, state_walk& walk) {
  if (walk.takes_fields()) return walk_fields(message, walk);
  walk.bytes(encoding_of(message));
}

// NOLINTEND(misc-no-recursion)

void load_message(Message& message, state_reader& from) {
  if (!parse_as_written(message, from.bytes())) from.fail();
}

}  // namespace atomix::resources::detail
