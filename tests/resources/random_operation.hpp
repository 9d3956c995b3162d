// SPDX-License-Identifier: Apache-2.0
/// \file Commands of any machine, drawn by RapidCheck from few texts, numbers and times, so that
/// they meet; some of them are malformed.
#pragma once

#include "resources/catalog.hpp"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>
#include <gtest/gtest.h>
#include <rapidcheck.h>

#include <cstdint>
#include <limits>
#include <string>

namespace atomix::resources {

/// One of the places that `draw_log` gives to its entries.
inline std::uint64_t draw_place() {
  return *rc::gen::inRange<std::uint64_t>(10, 70);
}

/// By what the names of fields mean in all machines.
inline std::uint64_t draw_number(const std::string& field) {
  if (field.ends_with("_ms")) return *rc::gen::element<std::uint64_t>(0, 1, 5, 20, 60);
  if (field == "handle" || field == "listener") return *rc::gen::inRange<std::uint64_t>(0, 3);
  if (field.ends_with("_max")) return *rc::gen::inRange<std::uint64_t>(0, 5);
  if (field.ends_with("_bytes")) return *rc::gen::element<std::uint64_t>(0, 400, 1'000, 100'000);
  return draw_place();  // a token, an epoch, a message
}

inline void draw_fields(google::protobuf::Message& m);

inline void draw_field(
    google::protobuf::Message& m, const google::protobuf::FieldDescriptor& field) {
  using type = google::protobuf::FieldDescriptor::CppType;
  const auto& access = *m.GetReflection();
  constexpr std::int64_t last = std::numeric_limits<std::int64_t>::max();
  switch (field.cpp_type()) {
    case type::CPPTYPE_BOOL:
      return access.SetBool(&m, &field, *rc::gen::arbitrary<bool>());
    case type::CPPTYPE_INT64:
      return access.SetInt64(
          &m, &field, *rc::gen::element<std::int64_t>(0, 1, 2, -1, last, -last - 1));
    case type::CPPTYPE_UINT64:
      return access.SetUInt64(&m, &field, draw_number(field.name()));
    case type::CPPTYPE_UINT32:
      return access.SetUInt32(&m, &field, static_cast<std::uint32_t>(draw_number(field.name())));
    case type::CPPTYPE_STRING:
      return access.SetString(&m, &field, *rc::gen::element<std::string>("", "a", "b", "1", "2"));
    case type::CPPTYPE_ENUM: {
      const int which = *rc::gen::inRange(0, field.enum_type()->value_count());
      return access.SetEnum(&m, &field, field.enum_type()->value(which));
    }
    case type::CPPTYPE_MESSAGE:
      return draw_fields(*access.MutableMessage(&m, &field));
    default:
      FAIL() << field.full_name() << " has a type that nobody draws yet";
  }
}

/// Lists are short, so that messages which contain themselves end.
inline void draw_list(
    google::protobuf::Message& m, const google::protobuf::FieldDescriptor& field) {
  for (int left = *rc::gen::element(0, 0, 1, 2); left > 0; --left) {
    if (field.message_type() == nullptr) {
      m.GetReflection()->AddInt64(&m, &field, *rc::gen::element<std::int64_t>(1, 2, -1));
    } else {
      draw_fields(*m.GetReflection()->AddMessage(&m, &field));
    }
  }
}

inline void draw_fields(google::protobuf::Message& m) {
  const auto& type = *m.GetDescriptor();
  for (int i = 0; i < type.real_oneof_decl_count(); ++i) {
    const auto& choice = *type.oneof_decl(i);
    draw_field(
        m,
        *choice.field(
            *rc::gen::resize(rc::kNominalSize, rc::gen::inRange(0, choice.field_count()))));
  }
  // Most combinations of a store's options are refused.
  const bool is_sparse = type.full_name().find(".store.") != std::string::npos;
  for (int i = 0; i < type.field_count(); ++i) {
    const auto& field = *type.field(i);
    if (field.real_containing_oneof() != nullptr
        || (field.has_presence() && *rc::gen::arbitrary<bool>()))
      continue;
    if (is_sparse && i > 1 && !field.is_repeated() && *rc::gen::element(true, true, false))
      continue;
    field.is_repeated() ? draw_list(m, field) : draw_field(m, field);
  }
}

template <class List, class... Messages>
std::string draw_one_of(op_list<Messages...>) {
  const std::size_t which = *rc::gen::inRange<std::size_t>(0, sizeof...(Messages));
  std::size_t position = 0;
  std::string encoded;
  const auto draw = [&]<class Message>(Message message) {
    if (position++ != which) return;
    draw_fields(message);
    encoded = encode_op<List>(message);
  };
  (draw(Messages{}), ...);
  return encoded;
}

template <class Machine>
std::string draw_command() {
  if (*rc::gen::inRange(0, 12) == 0) return *rc::gen::arbitrary<std::string>();
  return draw_one_of<typename Machine::commands>(typename Machine::commands{});
}

/// For `TYPED_TEST_SUITE`: each machine of the catalog, by its name.
template <class List>
struct typed_tests;
template <class... Machines>
struct typed_tests<type_list<Machines...>> {
  using types = ::testing::Types<Machines...>;
};
struct machine_names {
  template <class Machine>
  static std::string GetName(int /*position*/) {  // NOLINT(readability-identifier-naming)
    return std::string(Machine::type_name.substr(Machine::type_name.find('.') + 1));
  }
};

}  // namespace atomix::resources
