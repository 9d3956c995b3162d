// SPDX-License-Identifier: Apache-2.0
/// \file Makes a plain struct a CAF message. The macros take the name of a type in
/// `atomix::actors`, and stand outside of any namespace.
#pragma once

#include <caf/all.hpp>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <typeinfo>
#include <utility>

namespace atomix::actors {

template <class Message>
inline constexpr bool is_message = false;

/// A mailbox element with one struct that never leaves the process. CAF's own element generates
/// about sixty functions for each type of message. This class has them once, for all types.
class message_element : public caf::mailbox_element, public caf::type_erased_tuple {
 public:
  ~message_element() override;

  caf::type_erased_tuple& content() final;
  [[nodiscard]] const caf::type_erased_tuple& content() const final;
  caf::message move_content_to_message() final;
  [[nodiscard]] caf::message copy_content_to_message() const final;

  [[nodiscard]] std::size_t size() const noexcept final;
  [[nodiscard]] std::uint32_t type_token() const noexcept final;
  [[nodiscard]] caf::rtti_pair type(std::size_t position) const noexcept final;
  [[nodiscard]] const void* get(std::size_t position) const noexcept final;
  void* get_mutable(std::size_t position) final;
  [[nodiscard]] caf::type_erased_value_ptr copy(std::size_t position) const final;
  using caf::type_erased_tuple::load;
  using caf::type_erased_tuple::save;
  using caf::type_erased_tuple::stringify;
  [[nodiscard]] std::string stringify(std::size_t position) const final;
  /// These two skip the struct, as CAF does for each type that it cannot serialize.
  caf::error load(std::size_t position, caf::deserializer& source) final;
  caf::error save(std::size_t position, caf::serializer& sink) const final;

 protected:
  /// `value` is the struct, a member of the derived class.
  message_element(
      caf::strong_actor_ptr&& from,
      caf::message_id id,
      forwarding_stack&& route,
      const std::type_info& value_type,
      void* value);
  /// For an element that only holds a struct, and is not sent.
  message_element(const std::type_info& value_type, void* value);

 private:
  /// Each returns a new element with the struct, which the caller owns.
  virtual message_element* new_by_move() = 0;
  [[nodiscard]] virtual message_element* new_by_copy() const = 0;

  const std::type_info* type_;
  void* value_;
};

}  // namespace atomix::actors

namespace caf {

/// What `make_mailbox_element` creates for our messages.
template <class Message>
  requires atomix::actors::is_message<Message>
class mailbox_element_vals<Message> final : public atomix::actors::message_element {
 public:
  template <class Value>
  mailbox_element_vals(
      strong_actor_ptr&& from, message_id id, forwarding_stack&& route, Value&& value)
      : message_element(std::move(from), id, std::move(route), typeid(Message), &message_),
        message_(std::forward<Value>(value)) {}

 private:
  template <class Value>
  mailbox_element_vals(std::in_place_t /*tag*/, Value&& value)
      : message_element(typeid(Message), &message_), message_(std::forward<Value>(value)) {}

  message_element* new_by_move() override {
    return new mailbox_element_vals(std::in_place, std::move(message_));
  }
  [[nodiscard]] message_element* new_by_copy() const override {
    return new mailbox_element_vals(std::in_place, message_);
  }

  Message message_;
};

/// The signature of `make_mailbox_element` for a message that is moved.
template <class Message>
using atomix_maker =
    mailbox_element_ptr(strong_actor_ptr, message_id, mailbox_element::forwarding_stack, Message&&);

}  // namespace caf

/// Use this in the header, for a message that few sources send.
#define ATOMIX_MESSAGE(name)                          \
  CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::name) \
  template <>                                         \
  inline constexpr bool atomix::actors::is_message<atomix::actors::name> = true;

/// Use this instead to leave the message's functions to one source.
#define ATOMIX_DECLARE_MESSAGE(name) \
  ATOMIX_MESSAGE(name)               \
  extern template caf::atomix_maker<atomix::actors::name> caf::make_mailbox_element;

/// Use this in the one source that instantiates the message's functions.
#define ATOMIX_DEFINE_MESSAGE(name) \
  template caf::atomix_maker<atomix::actors::name> caf::make_mailbox_element;
