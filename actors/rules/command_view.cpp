// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/command_view.hpp"

#include "net/varint.hpp"
#include "resources/session.pb.h"

namespace atomix::actors {
namespace {

namespace encoding = net::protobuf_wire;

/// Takes fields in the order of their numbers. One that is not next counts as absent.
class ordered_fields {
 public:
  explicit ordered_fields(std::string_view message) : rest_(message) {}

  std::uint64_t number(unsigned field) { return head(field, encoding::wire_type::varint); }
  std::string_view bytes(unsigned field) {
    const std::uint64_t size = head(field, encoding::wire_type::bytes);
    const std::string_view value = rest_.substr(0, size);
    is_cut_off_ = is_cut_off_ || value.size() < size;
    rest_.remove_prefix(value.size());
    return value;
  }
  [[nodiscard]] bool took_all() const { return rest_.empty() && !is_cut_off_; }

 private:
  // The number behind the tag.
  std::uint64_t head(unsigned field, encoding::wire_type type) {
    if (!rest_.starts_with(static_cast<char>(encoding::tag(field, type)))) return 0;
    std::uint64_t value = 0;
    if (!encoding::reader{rest_.substr(1)}.varint(value)) return 0;
    const std::size_t size = encoding::varint_size(value);
    const bool is_shortest = static_cast<std::uint8_t>(rest_[size]) == value >> (7 * (size - 1));
    if (!is_shortest) return 0;
    rest_.remove_prefix(1 + size);
    return value;
  }

  std::string_view rest_;
  bool is_cut_off_ = false;
};

}  // namespace

std::optional<command_view> command_view::in(const shared_bytes& entry) {
  ordered_fields outer{entry.view()};
  const std::string_view body = outer.bytes(log::Entry::kCommandFieldNumber);
  if (body.empty() || !outer.took_all()) return std::nullopt;
  ordered_fields inner{body};
  command_view c;
  c.session = session_id{inner.number(log::Command::kSessionFieldNumber)};
  c.sequence = inner.number(log::Command::kSequenceFieldNumber);
  c.resource = inner.bytes(log::Command::kResourceFieldNumber);
  c.type = inner.bytes(log::Command::kTypeFieldNumber);
  const std::string_view op = inner.bytes(log::Command::kOperationFieldNumber);
  c.operation = entry.slice(static_cast<std::size_t>(op.data() - entry.view().data()), op.size());
  c.replies_seen = inner.number(log::Command::kRepliesSeenFieldNumber);
  c.events_seen = inner.number(log::Command::kEventsSeenFieldNumber);
  c.caller = inner.bytes(log::Command::kCallerFieldNumber);
  if (!inner.took_all()) return std::nullopt;
  return c;
}

command_view command_view::of(const log::Command& parsed) {
  return {
      session_id{parsed.session()},
      parsed.sequence(),
      parsed.resource(),
      parsed.type(),
      shared_bytes{parsed.operation()},
      parsed.replies_seen(),
      parsed.events_seen(),
      parsed.caller()};
}

}  // namespace atomix::actors
