package cutline.api;

import java.lang.reflect.Constructor;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.std.StdValueInstantiator;
import tools.jackson.databind.module.SimpleValueInstantiators;

/** Calls a record's constructor directly, because Jackson adapts a method handle for each call. */
@SuppressWarnings("serial") // A mapper is never serialized.
final class JsonRecords extends SimpleValueInstantiators {

  @Override
  public ValueInstantiator modifyValueInstantiator(
      DeserializationConfig config, BeanDescription.Supplier bean, ValueInstantiator usual) {
    if (!(usual instanceof StdValueInstantiator standard
        && usual.getWithArgsCreator() != null
        && usual.getWithArgsCreator().getMember() instanceof Constructor<?> constructor
        && constructor.trySetAccessible())) {
      return usual;
    }
    return new StdValueInstantiator(standard) {
      @Override
      public Object createFromObjectWith(DeserializationContext context, Object[] components) {
        try {
          return constructor.newInstance(components);
        } catch (ReflectiveOperationException | IllegalArgumentException e) {
          return super.createFromObjectWith(context, components); // Reports the failure.
        }
      }
    };
  }
}
