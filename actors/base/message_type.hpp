// SPDX-License-Identifier: Apache-2.0
/// \file Makes a plain struct a CAF message. Both macros take the name of a type in
/// `atomix::actors`, and stand outside of any namespace.
#pragma once

#include <caf/all.hpp>

namespace caf {

/// The signature of `make_mailbox_element` for a message that is moved.
template <class Message>
using atomix_maker =
    mailbox_element_ptr(strong_actor_ptr, message_id, mailbox_element::forwarding_stack, Message&&);

}  // namespace caf

/// Use this in the header. CAF generates about fifty functions for each type of message, in every
/// source that sends it. This declaration leaves them to one source.
#define ATOMIX_DECLARE_MESSAGE(name)                  \
  CAF_ALLOW_UNSAFE_MESSAGE_TYPE(atomix::actors::name) \
  extern template caf::atomix_maker<atomix::actors::name> caf::make_mailbox_element;

/// Use this in the one source that instantiates the message's functions.
#define ATOMIX_DEFINE_MESSAGE(name) \
  template caf::atomix_maker<atomix::actors::name> caf::make_mailbox_element;
