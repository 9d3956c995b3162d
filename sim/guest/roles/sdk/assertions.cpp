// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/roles/sdk/assertions.hpp"

#include "sim/checker/history/brief.hpp"
#include "sim/guest/roles/json_line.hpp"

#include "raft/base/visible_text.hpp"

#include <absl/strings/str_cat.h>

namespace atomix::guest {

namespace {

constexpr const char* key_of_assertions = "antithesis_assert";

bool has_field(const checker::value& assertion, const char* field, const checker::value& expected) {
  return field_of(assertion, field) == expected;
}

std::string claim_of(const checker::value& assertion) {
  for (const char* field : {"message", "id"}) {
    const checker::value name = field_of(assertion, field);
    if (!name.is_nil() && !has_field(assertion, field, "")) return checker::plain_text_of(name);
  }
  return "an assertion without a message";
}

// Returns an empty text if the assertion can be judged.
std::string flaw_of(const checker::value& assertion) {
  const bool has_condition = !has_field(assertion, "assert_type", "reachability");
  if (has_condition && !has_field(assertion, "assert_type", "always")
      && !has_field(assertion, "assert_type", "sometimes"))
    return "assert_type must be always, sometimes or reachability";
  const auto is_boolean = [&assertion](const char* field) {
    return has_field(assertion, field, true) || has_field(assertion, field, false);
  };
  for (const char* field : {"hit", "must_hit"})
    if (!is_boolean(field)) return absl::StrCat(field, " must be true or false");
  const bool needs_condition = has_condition && has_field(assertion, "hit", true);
  return needs_condition && !is_boolean("condition") ? "condition must be true or false" : "";
}

sdk_message unreadable_message(const std::string& line, const std::string& flaw) {
  return {
      .what = sdk_message::kind::unreadable,
      .claim = "assertions can be read",
      .failure = absl::StrCat(
          "it has written an assertion that cannot be read (", flaw, "): ", start_of_line(line))};
}

sdk_message read_other_message(const std::string& line, const checker::value& message) {
  using enum sdk_message::kind;
  if (!field_of(message, "assert_type").is_nil()) {
    return unreadable_message(
        line, absl::StrCat("put its fields under the key ", key_of_assertions));
  }
  if (line.contains(R"("assert_type")") && line.contains(R"("must_hit")"))
    return unreadable_message(line, absl::StrCat("its key must be ", key_of_assertions));
  if (has_field(field_of(message, "antithesis_setup"), "status", "complete"))
    return {setup_complete};
  const bool is_for_sdk = !field_of(message, "antithesis_sdk").is_nil()
                          || !field_of(message, "antithesis_guidance").is_nil();
  return {is_for_sdk ? ignored : event};
}

}  // namespace

std::string start_of_line(const std::string& line) {
  constexpr std::size_t shown_max = 300;
  return visible(line.substr(0, shown_max)) + (line.size() > shown_max ? "..." : "");
}

sdk_message read_sdk_message(const std::string& line) {
  const checker::value message = object_in(line);
  if (message.is_nil()) return unreadable_message(line, "write each JSON object on one line");
  if (message.find(checker::value::word(key_of_assertions)) == nullptr)
    return read_other_message(line, message);
  const checker::value assertion = field_of(message, key_of_assertions);
  if (const std::string flaw = flaw_of(assertion); !flaw.empty())
    return unreadable_message(line, flaw);
  sdk_message read{
      sdk_message::kind::assertion,
      claim_of(assertion),
      has_field(assertion, "must_hit", true),
      has_field(assertion, "hit", true)};
  const bool holds = has_field(assertion, "assert_type", "reachability")
                         ? read.is_required
                         : has_field(assertion, "condition", true);
  read.has_passed = read.is_reached && holds;
  if (read.is_reached && !holds && !has_field(assertion, "assert_type", "sometimes")) {
    const checker::value location = field_of(assertion, "location");
    read.failure = "the assertion fails"
                   + (location.is_nil() ? "" : " at " + checker::to_text(location)) + " with "
                   + checker::brief(field_of(assertion, "details"));
  }
  return read;
}

std::string warning_of_unfinished_assertion(const std::string& begun) {
  return "a guest has ended within a message for assertions, which is not judged. Write each "
         "message whole, with one call: "
         + start_of_line(begun);
}

}  // namespace atomix::guest
