import static net.bytebuddy.matcher.ElementMatchers.*;

import module java.base;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.dynamic.ClassFileLocator;
import net.bytebuddy.dynamic.loading.ClassLoadingStrategy;
import net.bytebuddy.implementation.InvocationHandlerAdapter;
import net.bytebuddy.pool.TypePool;
import org.objenesis.ObjenesisStd;

/** Classes of Kafka's with methods of ours, by name. */
class Fake {
    interface Method {
        Object call(Object self, Object[] arguments) throws Exception;
    }

    private static final Map<Class<?>, Class<?>> SUBCLASSES = new ConcurrentHashMap<>();

    /** Every object of a class that is not loaded yet has these methods. `neighbour` is of the same package. */
    static void replace(String name, Class<?> neighbour, Map<String, Method> methods) throws Exception {
        InvocationHandler handler = (self, method, arguments) -> methods.get(method.getName()).call(self, arguments);
        var lookup = MethodHandles.privateLookupIn(neighbour, MethodHandles.lookup());
        new ByteBuddy()
            .redefine(TypePool.Default.ofSystemLoader().describe(name).resolve(), ClassFileLocator.ForClassLoader.ofSystemLoader())
            .method(namedOneOf(methods.keySet().toArray(String[]::new)))
            .intercept(InvocationHandlerAdapter.of(handler))
            .make()
            .load(neighbour.getClassLoader(), ClassLoadingStrategy.UsingLookup.of(lookup));
    }

    /** One object that has these methods, and fails at any other. */
    static <T> T of(Class<T> type, Map<String, Method> methods) {
        InvocationHandler handler = (self, method, arguments) -> {
            String name = type.getSimpleName() + "." + method.getName();
            if (!methods.containsKey(method.getName())) throw new AssertionError("inside a broker: " + name);
            return methods.get(method.getName()).call(self, arguments);
        };
        try {
            Object fake = new ObjenesisStd().newInstance(SUBCLASSES.computeIfAbsent(type, Fake::subclass));
            fake.getClass().getField("handler").set(fake, handler);
            return type.cast(fake);
        } catch (ReflectiveOperationException why) {
            throw new IllegalStateException(why);
        }
    }

    private static Class<?> subclass(Class<?> type) {
        return new ByteBuddy()
            .subclass(type)
            .defineField("handler", InvocationHandler.class, Modifier.PUBLIC)
            // Scala's default arguments are methods.
            .method(isPublic().and(not(isDeclaredBy(Object.class))).and(not(nameContains("$default$"))))
            .intercept(InvocationHandlerAdapter.toField("handler"))
            .make()
            .load(type.getClassLoader())
            .getLoaded();
    }
}
