// SPDX-License-Identifier: Apache-2.0
#include "actors/base/message_type.hpp"

#include <caf/detail/dynamic_message_data.hpp>

namespace atomix::actors {
namespace {

/// The struct of an element, as a value of a `caf::message`.
class element_value final : public caf::type_erased_value {
 public:
  explicit element_value(message_element* owned) : element_(owned) {}

  [[nodiscard]] caf::rtti_pair type() const override { return element_->type(0); }
  [[nodiscard]] const void* get() const override { return element_->get(0); }
  void* get_mutable() override { return element_->get_mutable(0); }
  [[nodiscard]] caf::type_erased_value_ptr copy() const override { return element_->copy(0); }
  [[nodiscard]] std::string stringify() const override { return element_->stringify(0); }
  caf::error load(caf::deserializer& source) override { return element_->load(0, source); }
  caf::error save(caf::serializer& sink) const override { return element_->save(0, sink); }

 private:
  std::unique_ptr<message_element> element_;
};

caf::message message_with(caf::type_erased_value_ptr value) {
  auto data = caf::make_counted<caf::detail::dynamic_message_data>();
  data->append(std::move(value));
  return caf::message{caf::message::data_ptr{std::move(data)}};
}

}  // namespace

message_element::message_element(
    caf::strong_actor_ptr&& from,
    caf::message_id id,
    forwarding_stack&& route,
    const std::type_info& value_type,
    void* value)
    : caf::mailbox_element(std::move(from), id, std::move(route)),
      type_(&value_type),
      value_(value) {}

message_element::message_element(const std::type_info& value_type, void* value)
    : type_(&value_type), value_(value) {}

message_element::~message_element() = default;

caf::type_erased_tuple& message_element::content() {
  return *this;
}

const caf::type_erased_tuple& message_element::content() const {
  return *this;
}

caf::message message_element::move_content_to_message() {
  return message_with(std::make_unique<element_value>(new_by_move()));
}

caf::message message_element::copy_content_to_message() const {
  return message_with(copy(0));
}

std::size_t message_element::size() const noexcept {
  return 1;
}

std::uint32_t message_element::type_token() const noexcept {
  return caf::make_type_token<message_element>();  // the same for all types but CAF's own
}

caf::rtti_pair message_element::type(std::size_t /*position*/) const noexcept {
  return {0, type_};
}

const void* message_element::get(std::size_t /*position*/) const noexcept {
  return value_;
}

void* message_element::get_mutable(std::size_t /*position*/) {
  return value_;
}

caf::type_erased_value_ptr message_element::copy(std::size_t /*position*/) const {
  return std::make_unique<element_value>(new_by_copy());
}

std::string message_element::stringify(std::size_t /*position*/) const {
  return "<unprintable>";
}

caf::error message_element::load(std::size_t /*position*/, caf::deserializer& /*source*/) {
  return {};
}

caf::error message_element::save(std::size_t /*position*/, caf::serializer& /*sink*/) const {
  return {};
}

}  // namespace atomix::actors
