// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/generated_operations.hpp"

#include "resources/handle/forwarding_invoker.hpp"
#include "resources/handle/reply.hpp"
#include "resources/machine/listener_command.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <absl/strings/substitute.h>
#include <google/protobuf/descriptor.h>
#include <google/protobuf/text_format.h>
#include <google/protobuf/util/message_differencer.h>

#include <array>
#include <limits>
#include <map>
#include <type_traits>

namespace atomix::testing {
namespace {

using google::protobuf::FieldDescriptor;
using google::protobuf::Message;
using number_source = std::function<unsigned(unsigned)>;

constexpr const char* tested_name = "tested";

template <class Number>
std::string boundary_of(bool is_highest) {
  using limits = std::numeric_limits<Number>;
  const Number value = is_highest ? limits::max() : limits::lowest();
  if constexpr (std::is_floating_point_v<Number>) return absl::StrFormat("%.17g", value);
  return absl::StrCat(value);
}

// Requires: `type` is a number.
std::string boundary_of(FieldDescriptor::CppType type, bool is_highest) {
  switch (type) {
    case FieldDescriptor::CPPTYPE_INT32:
      return boundary_of<std::int32_t>(is_highest);
    case FieldDescriptor::CPPTYPE_INT64:
      return boundary_of<std::int64_t>(is_highest);
    case FieldDescriptor::CPPTYPE_UINT32:
      return boundary_of<std::uint32_t>(true);
    case FieldDescriptor::CPPTYPE_UINT64:
      return boundary_of<std::uint64_t>(true);
    case FieldDescriptor::CPPTYPE_FLOAT:
      return boundary_of<float>(is_highest);
    default:
      return boundary_of<double>(is_highest);
  }
}

// Returns a random value in Protobuf's text format, which can express every type of field.
std::string draw_scalar(const FieldDescriptor& field, const number_source& below) {
  const auto one_of = [&below](const std::vector<const char*>& all) {
    return all[below(static_cast<unsigned>(all.size()))];
  };
  const auto type = field.cpp_type();
  if (type == FieldDescriptor::CPPTYPE_STRING) return one_of({"'a'", "'b'", "'c'", "'a'", "''"});
  if (type == FieldDescriptor::CPPTYPE_BOOL) return one_of({"false", "true"});
  if (const auto* const names = field.enum_type()) {
    const unsigned drawn = below(static_cast<unsigned>(names->value_count()));
    return std::string{names->value(static_cast<int>(drawn))->name()};
  }
  // Boundaries are rare, because a machine may refuse them. 0 must stay the simplest choice.
  if (const unsigned drawn = below(32); drawn >= 30) return boundary_of(type, drawn == 30);
  if (field.name().ends_with("_ms")) return one_of({"0", "50", "500", "3000"});
  const bool is_unsigned =
      type == FieldDescriptor::CPPTYPE_UINT32 || type == FieldDescriptor::CPPTYPE_UINT64;
  return one_of({"0", "1", "2", "3", "10", "100", is_unsigned ? "1" : "-1"});
}

// NOLINTNEXTLINE(misc-no-recursion): messages nest, up to `depth`.
void fill_to_depth(Message& message, const number_source& below, unsigned depth) {
  const auto& fields = *message.GetDescriptor();
  const auto& access = *message.GetReflection();
  for (int i = 0; i < fields.field_count(); ++i) {
    const FieldDescriptor* const field = fields.field(i);
    const bool is_nested = field->message_type() != nullptr;
    unsigned count = field->has_presence() && !field->is_required() ? below(2) : 1;
    // A map gets at most one entry, because Protobuf serializes maps in a varying order.
    if (field->is_repeated()) count = below(field->is_map() ? 2 : 4);
    for (; count > 0 && !is_nested; --count) {
      // A value that does not fit its field leaves it unset.
      static_cast<void>(google::protobuf::TextFormat::ParseFieldValueFromString(
          draw_scalar(*field, below), field, &message));
    }
    for (; count > 0 && depth > 0; --count) {
      Message* const inner = field->is_repeated() ? access.AddMessage(&message, field)
                                                  : access.MutableMessage(&message, field);
      fill_to_depth(*inner, below, depth - 1);
    }
  }
}

struct sent_operation {
  bool is_query = false;
  std::string bytes;
  consistency level = consistency::atomic;
  std::optional<absl::StatusOr<outcome>> reply = {};

  [[nodiscard]] certainty known() const {
    return reply ? certainty_of(reply->status()) : certainty::unknown;
  }
};
using sent_operations = std::vector<std::shared_ptr<sent_operation>>;

/// Notes what a handle sends.
class watched_session final : public resources::forwarding_invoker {
 public:
  using forwarding_invoker::forwarding_invoker;
  sent_operations take_sent() { return std::exchange(sent_, {}); }

  void withdrawable_command(
      const resource_name& resource,
      std::string operation,
      completion done,
      const withdrawal& how) override {
    inner()->withdrawable_command(
        resource, operation, noting({false, operation}, std::move(done)), how);
  }
  void query(
      const resource_name& resource,
      std::string operation,
      consistency level,
      completion done) override {
    inner()->query(resource, operation, level, noting({true, operation, level}, std::move(done)));
  }

 private:
  completion noting(sent_operation what, completion done) {
    const auto noted = sent_.emplace_back(std::make_shared<sent_operation>(std::move(what)));
    return [noted, done = std::move(done)](absl::StatusOr<outcome> reply) {
      noted->reply = reply;
      done(std::move(reply));
    };
  }

  sent_operations sent_;
};

// A handle may add fields of its own, but must pass on all that it was given.
std::string other_fields_in(const sent_operation& sent, const Message& wanted) {
  const std::unique_ptr<Message> got{wanted.New()};
  if (!got->ParseFromString(sent.bytes.substr(1))) return "sends a malformed operation";
  std::vector<const FieldDescriptor*> present;
  std::vector<const FieldDescriptor*> given;
  got->GetReflection()->ListFields(*got, &present);
  wanted.GetReflection()->ListFields(wanted, &given);
  if (google::protobuf::util::MessageDifferencer{}.CompareWithFields(*got, wanted, given, given))
    return {};
  std::string sentence = "sends {" + got->ShortDebugString() + "}";
  for (const FieldDescriptor* const field : given) {
    if (std::ranges::contains(present, field)) continue;
    return absl::Substitute(
        "$0, without the field '$1'. If this call does not take that field, pass a generator that "
        "leaves it unset",
        sentence,
        field->name());
  }
  return sentence;
}

// Each operation is checked against the log. So a call is linearizable if it sends exactly one
// operation.
std::string mistake_in_call(
    const operation_recipe& kind, const Message& wanted, sent_operations sent, certainty told) {
  std::erase_if(sent, [&kind](const auto& s) {
    return s->is_query != kind.is_query || !s->bytes.starts_with(kind.position);
  });
  if (sent.empty()) return told == certainty::done ? "succeeds without asking the cluster" : "";
  const sent_operation& last = *sent.back();
  if (last.level != consistency::atomic) return "asks for a weaker consistency than atomic";
  if (told == certainty::done && last.known() == certainty::unknown)
    return "succeeds without an answer of the cluster";
  const auto may_count = [](const auto& s) {
    return s->known() != certainty::not_done;
  };
  if (!kind.is_query && std::ranges::count_if(sent, may_count) > 1)
    return "repeats a command that may have taken effect";
  if (!kind.is_query && told == certainty::not_done && last.known() == certainty::unknown)
    return "says that it had no effect, which is not known";
  return other_fields_in(last, wanted);
}

class operation_program {
 public:
  explicit operation_program(resource_recipe recipe) : recipe_(std::move(recipe)) {}

  task<> run(client& c) {
    if (recipe_.takes_listeners) listen_sometimes(c);
    for (std::uint64_t calls = c.random().between(1, 4); calls > 0; --calls)
      co_await call(c, recipe_.operations[c.random().below(recipe_.operations.size())]);
  }

 private:
  struct caller {
    std::shared_ptr<watched_session> session;
    std::shared_ptr<void> handle;
  };

  // Only events that have a listener are compared with those of a specification.
  void listen_sometimes(client& c) const {
    if (callers_.contains(c.number()) && !c.random().chance(1, 8)) return;
    const resources::listener_command command{.adds = c.random().chance(3, 4), .listener = 1};
    c.session()->command({tested_name, recipe_.type}, command.encode(), resources::ignore_reply);
  }

  caller& caller_of(const client& c) {
    caller& own = callers_[c.number()];
    if (own.session) return own;
    own.session = std::make_shared<watched_session>(c.session());
    if (recipe_.make_handle) own.handle = recipe_.make_handle(own.session, tested_name);
    return own;
  }

  [[nodiscard]] future<void> send(
      const caller& by, const operation_recipe& kind, const Message& operation) const {
    if (kind.call) return kind.call(by.handle.get(), operation);
    const promise<void> answered;
    const auto done = [answered](const absl::StatusOr<outcome>& r) {
      answered.set(r.status());
    };
    const resource_name to{tested_name, recipe_.type};
    const std::string bytes = kind.position + operation.SerializeAsString();
    kind.is_query ? by.session->query(to, bytes, consistency::atomic, done)
                  : by.session->command(to, bytes, done);
    return answered.get_future();
  }

  task<> call(client& c, const operation_recipe& kind) {
    const caller& by = caller_of(c);
    const std::unique_ptr<Message> operation = kind.generate(c.random().next());
    if (kind.is_derived && checker::place_meant(*operation) != 0)
      checker::mean_place(*operation, recent_.at(c.random().below(recent_.size())));
    const future<void> answer = send(by, kind, *operation);
    if (c.random().chance(1, 100)) c.end_session();
    // A call may wait for another one that never comes, so end the session after a while.
    c.call_after(std::chrono::seconds{10}, [&c, answer] {
       if (!answer.is_ready()) c.end_session();
     }).detach();
    const absl::Status told = co_await answer;
    const sent_operations sent = by.session->take_sent();
    for (const auto& each : sent) {
      if (!each->is_query && each->reply && each->reply->ok())
        recent_.at(commands_++ % recent_.size()) = (*each->reply)->index.value();
    }
    const std::string wrong = mistake_in_call(kind, *operation, sent, certainty_of(told));
    if (wrong.empty()) co_return;
    const std::string name{operation->GetDescriptor()->name()};
    c.require(
        false,
        "a call is one operation",
        absl::StrCat("the call for ", name, " {", operation->ShortDebugString(), "} ", wrong));
  }

  resource_recipe recipe_;
  std::map<std::size_t, caller> callers_;
  std::array<std::uint64_t, 8> recent_{};  // indexes of commands, which machines use as tokens
  std::size_t commands_ = 0;
};

}  // namespace

void fill_operation(Message& operation, const number_source& below) {
  fill_to_depth(operation, below, 3);
}

experiment::body random_operations(resource_recipe recipe) {
  return [program = std::make_shared<operation_program>(std::move(recipe))](client& c) {
    return program->run(c);
  };
}

}  // namespace atomix::testing
